using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Platform;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>Prepares the batch jobs of worker groups, which an <see cref="IPilotHost"/> runs.</summary>
internal static class BatchOrders
{
    /// <summary>Finds a batch system's plugin, and checks that it accepts the jobs of a setting.</summary>
    /// <param name="setting">Names the setting in an error.</param>
    /// <param name="check">Returns the plugin's objections.</param>
    /// <exception cref="SwarmException">The setting can never work.</exception>
    internal static IPilotHost RequireHost(
        PluginCatalog plugins, string by, string setting, Func<IPilotHost, IReadOnlyList<string>> check)
    {
        if (plugins.Find(by) is not IPilotHost host)
        {
            throw Refused($"'{Printable.Of(by, 60)}' is not a batch system that this agent offers; write slurm, lsf, "
                + "pbs, flux or htcondor, and list it in 'plugins'");
        }

        return check(host) is { Count: > 0 } problems ? throw Refused(string.Join("; ", problems)) : host;

        SwarmException Refused(string why) => new(ErrorCode.PluginRefused, $"{setting}: {why}");
    }

    /// <summary>A job's request, as the activity that <see cref="PilotOrder"/> takes.</summary>
    /// <param name="with">The batch plugin's options, as <c>NAME=VALUE</c>.</param>
    internal static ActivitySpec NeedsOf(
        string name, string by, Resources resources, TimeSpan walltime, IEnumerable<string> with) => new()
        {
            Name = name,
            Plugin = by,
            Arguments = [name],
            Resources = resources,
            TimeLimit = walltime,
            Options = with.Select(option => option.Split('=', 2))
                .ToDictionary(pair => pair[0], pair => pair.ElementAtOrDefault(1) ?? ""),
        };

    /// <summary>Writes a job's script, for its owner alone.</summary>
    /// <remarks>
    /// The script writes its log itself, because PBS and LSF deliver a job's output only at its end. The comments stay
    /// first: directives after a command are ignored.
    /// </remarks>
    internal static void WriteScript(string path, string text)
    {
        int header = text.Split('\n').SkipLast(1).TakeWhile(line => line.StartsWith('#')).Sum(line => line.Length + 1);
        string log = JobScript.Quote(Path.ChangeExtension(path, ".log"));
        DurableFile.Replace(path, text.Insert(header, $"command exec >>{log} 2>&1\n"));

        // LSF executes the file itself, where other systems copy it.
        FileCalls.SetMode(path, FileStat.PrivateFolder);
    }
}
