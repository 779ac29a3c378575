using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Swarm.Agent.Platform;
using Swarm.Cli.Campaign;
using Swarm.Cli.Compilation;
using Swarm.Lab.Experiments;
using Swarm.Lab.Nodes;
using Swarm.Model;
using Swarm.Model.Scheduling;

namespace Swarm.Cli.Lab;

/// <summary>Compiles custom policies against the installed SDK, as campaigns are, and caches them by content.</summary>
internal sealed class PolicyCompiler(CommandContext context)
{
    private const int MaxErrors = 20;
    private const string SourceName = "policy.cs";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    // Only the file determines the result. It is not optimised, so that an exception has its exact line.
    private static readonly string[] s_properties =
    [
        "OutputType=Library", "DebugType=embedded", "ImportDirectoryBuildProps=false",
        "ImportDirectoryBuildTargets=false", "ImportDirectoryPackagesProps=false", "RunAnalyzers=false",
    ];

    /// <summary>The experiment with the assembly of each custom policy.</summary>
    /// <exception cref="FormatException">One does not compile; the message has the files and lines.</exception>
    internal async Task<Experiment> CompileAsync(Experiment experiment, CancellationToken cancellationToken)
    {
        List<ExperimentCase> cases = [];
        foreach (ExperimentCase one in experiment.Cases)
        {
            AgreementSetup rules = one.Setup.Agreement;
            if (rules.Custom is { } file)
            {
                rules = rules with { Custom = file with { Assembly = await AssemblyOfAsync(file, cancellationToken) } };
            }

            cases.Add(one with { Setup = one.Setup with { Agreement = rules } });
        }

        return experiment with { Cases = cases };
    }

    private async Task<string> AssemblyOfAsync(PolicyFile file, CancellationToken cancellationToken)
    {
        AssemblyCache cache = new(Path.Combine(DotnetFolders.CreateData(), "swarm-policies"), context.Time);
        CSharpSource source = new(SourceName, Encoding.UTF8.GetBytes(file.Source));
        string assembly = cache.PathOf([source]);
        if (cache.TryUse(assembly))
        {
            return assembly;
        }

        context.Terminal.WriteMessage($"Compiling {Printable.Of(file.Path, 400)} …");
        DirectoryInfo scratch = cache.Prepare().CreateSubdirectory(Path.GetRandomFileName());
        try
        {
            string built = await BuildAsync(file, source, scratch.FullName, cancellationToken);
            string[] greeting = await RunAsync(StartOf(PolicyServer.CommandFor(built, "0")), cancellationToken);
            string problem = greeting is [['{', ..] line, ..]
                ? JsonSerializer.Deserialize<PolicyReply>(line)!.Cause : Describe(greeting);
            if (problem.Length > 0)
            {
                throw new FormatException($"{file.Path} is not a usable policy: {problem}.");
            }

            File.Move(built, assembly, overwrite: true);
            return assembly;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    private async Task<string> BuildAsync(
        PolicyFile file, CSharpSource source, string folder, CancellationToken cancellationToken)
    {
        (string copy, string built) = ($"{folder}/{SourceName}", $"{folder}/policy.dll");
        CompilerOutput output =
            BuiltInCompiler.CompileLibrary("policy", source with { Path = copy }, cancellationToken);
        if (output.SdkReason is { } reason)
        {
            context.Terminal.WriteMessage($"That takes the .NET SDK, because {reason}.");
            return await BuildWithSdkAsync(file, folder, cancellationToken);
        }

        await File.WriteAllBytesAsync(
            built, output.Image ?? throw CompileError(file, copy, output.Messages), cancellationToken);
        return built;
    }

    // A copy is compiled, so that an edit meanwhile cannot make the assembly differ from the fingerprint.
    private async Task<string> BuildWithSdkAsync(PolicyFile file, string folder, CancellationToken cancellationToken)
    {
        (string copy, string built) = ($"{folder}/{SourceName}", $"{folder}/out/policy.dll");
        await File.WriteAllTextAsync(copy, file.Source, cancellationToken);
        ProcessStartInfo start = StartOf(
        [
            context.Variable("DOTNET_HOST_PATH") ?? "dotnet", "build", copy, "--output", $"{folder}/out",
            "--artifacts-path", folder, "--disable-build-servers", .. SdkReference.ArgumentsFor(copy),
            .. s_properties.Select(property => $"--property:{property}"),
        ]);
        start.WorkingDirectory = folder;
        DotnetFolders.Create(context.Variable).Configure(start);
        string[] output = await RunAsync(start, cancellationToken);
        if (File.Exists(built))
        {
            return built;
        }

        if (!output.Any(IsError))
        {
            throw new HostConfigurationException(
                $"'dotnet build' failed for {file.Path}. It needs the .NET SDK 11, and printed:{Describe(output)}");
        }

        throw CompileError(file, copy, output);
    }

    private static bool IsError(string line) => line.Contains(": error ");

    private static FormatException CompileError(PolicyFile file, string copy, IEnumerable<string> output)
    {
        string[] errors = [.. output.Where(IsError).Select(line => line.Replace(copy, file.Path))];
        return new FormatException(
            $"The policy does not compile:{Describe(errors)}" + (file.Source.Contains(typeof(IPolicy).Namespace!)
                ? "" : $"\nBegin the file with 'using {typeof(IPolicy).Namespace};'."));
    }

    private static string Describe(string[] lines) =>
        string.Concat(lines.Distinct().Take(MaxErrors).Select(line => $"\n       {Printable.Of(line, 600)}"));

    private static ProcessStartInfo StartOf(string[] command) => new(command[0], command[1..])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    };

    // Returns the lines of the output, and then those of the errors.
    private async Task<string[]> RunAsync(ProcessStartInfo start, CancellationToken cancellationToken)
    {
        using Process process = new() { StartInfo = start };
        try
        {
            HostProgram.Start(process);
        }
        catch (Win32Exception missing)
        {
            throw new HostConfigurationException(
                $"This policy needs 'dotnet' ({missing.Message}). Install the .NET SDK 11, or add it to PATH.",
                missing);
        }

        try
        {
            process.StandardInput.Close();
            string[] texts = await Task.WhenAll(
                    process.StandardOutput.ReadToEndAsync(cancellationToken),
                    process.StandardError.ReadToEndAsync(cancellationToken))
                .WaitAsync(s_limit, context.Time, cancellationToken);
            return [.. texts.SelectMany(text => text.Split('\n', StringSplitOptions.RemoveEmptyEntries))];
        }
        catch (TimeoutException)
        {
            return [$"nothing within {s_limit.TotalMinutes} minutes"];
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
        }
    }
}
