using System.Text.Json;
using Swarm.Lab.Files;
using Swarm.Lab.Planning;
using Swarm.UnitTests.Cli;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>A temporary folder in which the lab's commands run in this process.</summary>
internal sealed class LabFolder : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-experiment-").FullName;

    /// <summary>The output of the last command.</summary>
    internal CliRunner Last { get; private set; } = new();

    internal string PathOf(string name) => Path.Combine(_folder, name);

    internal string Write(string name, string text)
    {
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }

    internal string Read(string name) => File.ReadAllText(PathOf(name));

    /// <summary>Runs an experiment into the folder <c>out</c>, and asserts the exit code.</summary>
    internal Task RunAsync(int exitCode, string experiment, params string[] flags) => CommandAsync(
        exitCode,
        ["run", Write("experiment.yaml", experiment),
            .. flags.Contains("--to") ? flags : [.. flags, "--to", PathOf("out")]]);

    internal async Task CommandAsync(int exitCode, params string[] arguments)
    {
        Last = new CliRunner();
        int code = await Last.RunAsync(["lab", .. arguments]);
        Assert.True(code == exitCode, $"ended with {code}\n{Last.Output}\n{Last.Error}");
    }

    /// <summary>The saved run of the first case and seed.</summary>
    internal JsonElement FirstRun() => JsonElement.Parse(Read(
        "out/" + JsonElement.Parse(Read("out/results.json")).GetProperty("cases")[0].GetProperty("files")[0].GetString()));

    /// <summary>Runs an experiment with one seed, and returns its metrics.</summary>
    internal async Task<Dictionary<string, double>> MeasureAsync(string experiment)
    {
        await RunAsync(0, experiment, "--set", "seeds=1");
        return FirstRun().GetProperty("metrics").Deserialize<Dictionary<string, double>>()!;
    }

    /// <summary>The plan of an experiment's first case and seed.</summary>
    internal async Task<RunPlan> PlanAsync(string experiment) => RunPlan.Draw(
        (await ExperimentReader.ReadAsync(Write("plan.yaml", experiment), [], _ => null, null!, default))
            .Cases[0].Setup,
        seed: 1);

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
