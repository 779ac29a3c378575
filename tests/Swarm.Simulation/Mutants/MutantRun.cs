using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Swarm.Simulation.Mutants;

/// <summary>Copies the core or the model, applies one mutant, and searches for its bug.</summary>
/// <param name="root">The repository root.</param>
/// <param name="mutant">The mutant.</param>
/// <param name="limit">The time limit of the search.</param>
internal sealed class MutantRun(string root, Mutant mutant, TimeSpan limit)
{
    private readonly string _folder = Path.Combine(root, "artifacts", "mutants", mutant.Name);
    private readonly Assembly _original = Assembly.Load(mutant.Project);

    /// <summary>Whether a checker found it.</summary>
    internal bool IsFound { get; private set; }

    private string Library => $"{mutant.Project}.dll";

    private string Project => $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net11.0</TargetFramework>
            <Nullable>enable</Nullable>
            <ImplicitUsings>enable</ImplicitUsings>
            <LangVersion>latest</LangVersion>
            <AssemblyName>{mutant.Project}</AssemblyName>
            <AssemblyVersion>{_original.GetName().Version}</AssemblyVersion>
            <RunAnalyzers>false</RunAnalyzers>
            <NuGetAudit>false</NuGetAudit>
            <TreatWarningsAsErrors>false</TreatWarningsAsErrors>
            <OutDir>../bin/</OutDir>
          </PropertyGroup>
          <ItemGroup>
            <InternalsVisibleTo Include="{string.Join(';', Friends)}" />
          </ItemGroup>
          <ItemGroup Condition="!{mutant.IsInModel}">
            <Reference Include="Swarm.Model" HintPath="{Path.Combine(AppContext.BaseDirectory, "Swarm.Model.dll")}" />
            <Using Include="Swarm.Model" />
          </ItemGroup>
        </Project>
        """;

    private IEnumerable<string> Friends =>
        _original.GetCustomAttributes<InternalsVisibleToAttribute>().Select(friend => friend.AssemblyName);

    /// <summary>Runs the simulator against the built mutant.</summary>
    /// <returns>The result as a table row.</returns>
    internal async Task<string> FindAsync()
    {
        if (!File.Exists(Path.Combine(_folder, "bin", Library)))
        {
            return $"| {mutant.Name} | {mutant.Command} | it does not build | - | - |";
        }

        string program = Path.Combine(_folder, "run");
        Copy(AppContext.BaseDirectory, program, "*");
        File.Copy(Path.Combine(_folder, "bin", Library), Path.Combine(program, Library), true);
        Stopwatch watch = Stopwatch.StartNew();
        (int code, string output) =
            await StartAsync(
                limit, $"exec {Path.Combine(program, "Swarm.Simulation.dll")} {SimulatorArguments()}", _folder);
        IsFound = code == 1;
        string what = IsFound ? FirstFinding(output) : code == 0 ? "nothing" : output;
        string by = IsFound ? FoundBy(output) : "not found";
        return $"| {mutant.Name} | {mutant.Command} | {by} | {watch.Elapsed.TotalSeconds:F0} s | {Escape(what)} |";
    }

    private string Source => Path.Combine(_folder, "src");

    /// <summary>Copies the project and changes it.</summary>
    internal void Make()
    {
        if (Directory.Exists(_folder))
        {
            Directory.Delete(_folder, recursive: true);
        }

        Copy(Path.Combine(root, "src", mutant.Project), Source, "*.cs");
        File.WriteAllText(Path.Combine(Source, "Mutant.csproj"), Project);
        foreach (string outer in (string[])["Build.props", "Build.targets", "Packages.props"])
        {
            File.WriteAllText(Path.Combine(Source, $"Directory.{outer}"), "<Project />");
        }

        foreach ((string file, string from, string to) in mutant.Edits)
        {
            string path = Path.Combine(Source, mutant.PathOf(file));
            string text = File.ReadAllText(path);
            Swarm.Model.Invariant.That(
                text.Split(from).Length == 2, $"mutant {mutant.Name}: {file} has its text once: {from}");
            File.WriteAllText(path, text.Replace(from, to));
        }
    }

    private string SimulatorArguments()
    {
        string[] args = mutant.Command.Split(' ');
        return args[0] switch
        {
            "schedules" => $"--first --count {args[1]}",
            "small" => $"--small --first --count {args[1]}",
            _ => mutant.Command,
        };
    }

    private static string FoundBy(string output)
    {
        Match seed = Regex.Match(output, @"^seed (\d+):", RegexOptions.Multiline);
        Match states = Regex.Match(output, @"(\w[\w ]*?), [^:\n]*: ([\d,]+) states[^\n]*\n  ");
        return seed.Success ? $"seed {seed.Groups[1]}"
            : states.Success ? $"{states.Groups[2]} states, {states.Groups[1]}" : "a crash";
    }

    private static string FirstFinding(string output)
    {
        string[] lines = output.Split('\n');
        string? seed = lines.FirstOrDefault(line => line.StartsWith("seed ", StringComparison.Ordinal));
        string[] trace = [.. lines.SkipWhile(line => !line.StartsWith("  ", StringComparison.Ordinal))
            .TakeWhile(line => line.StartsWith("  ", StringComparison.Ordinal))];
        string found = seed is not null ? seed[(seed.IndexOf(':') + 1)..] : trace.Length > 0 ? trace[^1] : output;
        return found.Split(" (replay")[0].Trim();
    }

    private static string Escape(string text)
    {
        string line = text.Replace('\n', ' ').Replace('|', '/').Trim();
        return line.Length > 160 ? line[..160] : line;
    }

    /// <summary>Runs <c>dotnet</c> and captures its output.</summary>
    internal static async Task<(int Code, string Output)> StartAsync(TimeSpan limit, string args, string folder)
    {
        ProcessStartInfo start = new("dotnet", args)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // A schedule's garbage is short-lived, so a large gen 0 avoids most collections.
        start.Environment["DOTNET_GCgen0size"] = "0x8000000";
        using Process process = Process.Start(start)!;
        using CancellationTokenSource timeout = new(limit);
        Task<string> errors = process.StandardError.ReadToEndAsync();
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        try
        {
            await process.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
        }

        string text = await output + await errors;
        await process.WaitForExitAsync();
        return (process.ExitCode, text);
    }

    private static void Copy(string from, string to, string pattern)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.EnumerateFiles(from, pattern, SearchOption.AllDirectories))
        {
            string target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target, overwrite: true);
        }
    }
}
