using Swarm.Sdk;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The user's files: the campaign file, those beside it, and the installed program.</summary>
internal sealed class CampaignFiles(TestHome home, TestPrograms programs)
{
    private readonly Dictionary<string, DateTime> _firstWritten = [];

    internal string Campaign => home.File("campaign/campaign.cs");

    internal string Tool => home.File("tool");

    /// <summary>The swarm's <c>OUTSIDE</c>.</summary>
    internal string Outside { get; } = Directory.CreateDirectory(home.File("outside")).FullName;

    /// <summary>Writes the files of a round, and returns the variables with which <c>swarm</c> runs them.</summary>
    /// <param name="destination">The reference below which transfers publish.</param>
    internal KeyValuePair<string, string?>[] Write(Round round, string destination)
    {
        Directory.CreateDirectory(home.File("campaign"));
        new FileTree(round.Files).Write(home.File("campaign"));
        WriteProgram(Tool, Scripts.Tool(round.ToolVersion));
        IEnumerable<Step> steps = round.Steps.Select(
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

        // The command starts a file with a property through DOTNET_HOST_PATH. This stand-in saves the compilation.
        File.WriteAllText(described, json);
        WriteSource("#:property Described=described.json");
        string command = ShellWords.Join([.. programs.Shape, "--described", described]);
        WriteProgram(home.File("host"), $"#!/bin/sh\nexec {command}\n");
        return [new("DOTNET_HOST_PATH", home.File("host"))];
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
