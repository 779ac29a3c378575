using Swarm.Agent.Configuration;

namespace Swarm.Cli.Agent;

/// <summary>Gives <c>agent doctor</c> the variables of an agent's service in place of the shell's.</summary>
/// <param name="Source">Where they come from, in words.</param>
/// <param name="Variables">The service's environment.</param>
internal sealed record ServiceCheck(string Source, IReadOnlyDictionary<string, string> Variables)
{
    private const string Check = "service";

    // systemd gives it to the units of both kinds, and to no shell.
    private const string NotifySocket = "NOTIFY_SOCKET";

    /// <summary>The variables of a running service, or else the saved ones; null if the agent is no service.</summary>
    internal static ServiceCheck? Find(ResolvedAgentConfig config, CommandContext context)
    {
        if (PidFile.Read(config.StateFolder) is { } process && process.IsAlive())
        {
            return VariablesOf(process.ProcessId) is { } running && running.Remove(NotifySocket)
                ? new($"process {process.ProcessId}", running) : null;
        }

        AgentService service = new(config.Name, context);
        return config.IsRemembered && service.IsInstalled
            ? new(service.EnvironmentFile, ToMap(ServiceEnvironment.Read(File.ReadAllText(service.EnvironmentFile))))
            : null;
    }

    /// <summary>Replaces the variables of this process, and of the programs that it will start.</summary>
    internal void Enter()
    {
        foreach (string name in ResolvedAgentConfig.Variables().Select(one => one.Key).Union(Variables.Keys))
        {
            Environment.SetEnvironmentVariable(name, Variables.GetValueOrDefault(name));
        }
    }

    /// <summary>Names the shell's variables that the service lacks or sets otherwise. Values may be secret.</summary>
    internal DoctorFinding Compare(IEnumerable<KeyValuePair<string, string>> shell, AgentOptions options)
    {
        string[] differing =
        [
            .. ServiceEnvironment.Select(shell, options)
                .Where(one => Variables.GetValueOrDefault(one.Key) != one.Value).Select(one => one.Key),
        ];
        string what = $"the checks use the variables of {Source}";
        return differing.Length == 0 ? DoctorFinding.Ok(Check, what) : DoctorFinding.Note(
            Check,
            $"{what}; this shell differs in {string.Join(", ", differing)}. To use its values, stop the agent and run "
            + $"'swarm agent start --service --name {options.Name}', or set them in a unit of your own");
    }

    // The PATH of another account's process would let that account choose the programs that root runs.
    private static Dictionary<string, string>? VariablesOf(int processId)
    {
        try
        {
            return AccountOf($"{processId}") != AccountOf("self") ? null : ToMap(
                from entry in File.ReadAllText($"/proc/{processId}/environ").Split('\0')
                let pair = entry.Split('=', 2)
                where pair is [[_, ..], _]
                select KeyValuePair.Create(pair[0], pair[1]));
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string AccountOf(string process) =>
        File.ReadLines($"/proc/{process}/status").First(line => line.StartsWith("Uid:", StringComparison.Ordinal));

    private static Dictionary<string, string> ToMap(IEnumerable<KeyValuePair<string, string>> variables) =>
        variables.GroupBy(one => one.Key).ToDictionary(same => same.Key, same => same.Last().Value);
}
