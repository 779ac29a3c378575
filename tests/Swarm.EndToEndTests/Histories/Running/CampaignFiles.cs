using Swarm.Model;
using Swarm.Sdk;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The user's files: the campaign file, those beside it, and the installed program.</summary>
internal sealed class CampaignFiles(TestHome home, TestPrograms programs)
{
    private readonly Dictionary<string, DateTime> _firstWritten = [];
    private readonly DateTime _second =
        DateTime.UnixEpoch.AddSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds());

    internal string Campaign => home.File("campaign/campaign.cs");

    internal string Tool => home.File("tool");

    /// <summary>The swarm's <c>OUTSIDE</c>.</summary>
    internal string Outside { get; } = Directory.CreateDirectory(home.File("outside")).FullName;

    /// <summary>Writes the files of a round, and returns the variables with which <c>swarm</c> runs them.</summary>
    /// <param name="destination">The reference below which transfers publish.</param>
    internal KeyValuePair<string, string?>[] Write(Round round, string destination)
    {
        Directory.CreateDirectory(home.File("campaign"));
        WriteData(round, home.File("campaign"), path => !IsProtected(path));
        WriteProgram(Tool, Scripts.Tool(round.ToolVersion));
        IEnumerable<Step> steps = round.Steps.Select(ReadingAtFounder).Select(
            step => step.Kind == StepKind.Transfer ? step with { Writes = [$"{destination}/{step.Writes[0]}"] } : step);
        string json = new CampaignDescription([.. steps], Outside).ToJson();
        string described = home.File("described.json");
        if (round.IsCompiled)
        {
            WriteSource($$""""
                File.WriteAllText("{{described}}", """{{json}}""");
                System.Reflection.Assembly.LoadFrom("{{programs.Shape[^1]}}").EntryPoint!
                    .Invoke(null, [new[] { "--described", "{{described}}" }]);
                """");
            return TestPrograms.BuildVariables;
        }

        File.WriteAllText(described, json);
        return WriteStandIn("--described", described);
    }

    /// <summary>Writes the files of a program that awaits its steps, and returns its arguments and variables.</summary>
    internal (string[] Arguments, KeyValuePair<string, string?>[] Variables) WriteGrowing(Round round)
    {
        Directory.CreateDirectory(home.File("campaign"));
        ProgramDescription description = new(round.Moves, Outside, round.HarmsAgents ? Round.Victim : null);
        string[] arguments = ["--growing", description.ToJson()];
        return (arguments, WriteStandIn(arguments));
    }

    /// <summary>Writes the files that are read in the founder's root.</summary>
    internal async Task WriteProtectedAsync(Round round, string root)
    {
        await SetModesAsync("u+w", Path.Combine(root, Round.ProtectedFolder));
        WriteData(round, root, IsProtected);
        await SetModesAsync("a-w", Path.Combine(root, Round.ProtectedFolder));
    }

    internal static async Task SetModesAsync(string modes, string folder)
    {
        await using ChildProgram chmod = ChildProgram.Start(["chmod", "-fR", modes, folder], []);
        await chmod.WaitAsync(TestHome.CommandTimeout);
    }

    private static bool IsProtected(string path) => RefPath.IsWithin(path, Round.ProtectedFolder);

    private static Step ReadingAtFounder(Step step) => step with
    {
        Reads =
        [
            .. step.Reads.Select(
                input => IsProtected(input.Path) ? input with { Path = $"{Round.Founder}://{input.Path}" } : input),
        ],
    };

    // The command starts a file with a property through DOTNET_HOST_PATH. This stand-in saves the compilation.
    private KeyValuePair<string, string?>[] WriteStandIn(params string[] arguments)
    {
        WriteSource("#:property Described=described.json");
        WriteProgram(home.File("host"), $"#!/bin/sh\nexec {ShellWords.Join([.. programs.Shape, .. arguments])}\n");
        return [new("DOTNET_HOST_PATH", home.File("host"))];
    }

    private void WriteData(Round round, string folder, Func<string, bool> belongs)
    {
        FileTree files = new(round.Files.Where(file => belongs(file.Key)));
        files.Write(folder);
        foreach (string path in round.HasWholeSeconds ? files.Files : [])
        {
            File.SetLastWriteTimeUtc(Path.Combine(folder, path), _second);
        }
    }

    private static void WriteProgram(string path, string text)
    {
        if (!File.Exists(path) || File.ReadAllText(path) != text)
        {
            File.WriteAllText(path, text);
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    // An earlier text comes back with its earlier time, as it does from a backup.
    private void WriteSource(string text)
    {
        File.WriteAllText(Campaign, text);
        _firstWritten.TryAdd(text, File.GetLastWriteTimeUtc(Campaign));
        File.SetLastWriteTimeUtc(Campaign, _firstWritten[text]);
    }
}
