using Microsoft.Extensions.Configuration;
using Swarm.Agent.Pilots;
using Swarm.Cli.Configuration;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>
/// Writes a pilot's job script, which runs this executable in a temporary folder on the compute node, with the settings
/// that are not specific to the submitting agent.
/// </summary>
internal sealed class PilotScriptWriter(IConfiguration settings) : IPilotProgram
{
    private const int Tries = 5;

    private static readonly string[] s_agentSpecificKeys =
    [
        "Name", "State", "Socket", "Listen", "Port", "Advertise", "Join", "SecretFile", "AcceptDataLoss", "Aliases",
        "Cores", "MemoryMib", "Gpus", "Plugins", "Grace", "Record", "Broker", "Pilots", "Shift", "Metrics",
        "Adviser", "Workers",
    ];

    /// <inheritdoc/>
    public IReadOnlyList<string> Command => SelfExecutable.CommandPrefix();

    /// <inheritdoc/>
    public string ScriptOf(PilotStart start)
    {
        string swarm = ShellWords.Join(Command);
        string scratch = start.Scratch is { } folder ? PathTemplate.ForShell(folder) : "\"${TMPDIR:-/tmp}\"";
        string who = $"--name {start.Agent} --state \"$home/state\"";
        IEnumerable<string> variables = Shared().Concat(start.Settings)
            .Select(one => $"export {VariableOf(one.Key)}={ShellValueOf(one.Key, one.Value)}")
            .Append(Environment.GetEnvironmentVariable("DOTNET_ROOT") is { Length: > 0 } runtime
                ? $"export DOTNET_ROOT={Quoted(runtime)}" : ":");
        return $"""
            #!/bin/sh
            # Pilot {start.Agent}. Whatever ends it, its folder goes with it.
            {string.Join('\n', variables)}
            umask 077
            home=$(mktemp -d {scratch}/swarm-XXXXXX) || exit 75
            trap 'rm -rf "$home"' EXIT
            trap 'exit 143' TERM INT
            tries=0
            until {swarm} ca join - {who} <{Quoted(start.TokenFile)}; do
              code=$? tries=$((tries + 1))
              [ $tries -lt {Tries} ] || exit $code
              sleep 5
            done
            {swarm} agent start {who} --set socket="$home/socket" &
            agent=$!
            trap 'kill -TERM $agent 2>/dev/null' TERM INT
            wait $agent
            code=$?
            while kill -0 $agent 2>/dev/null; do wait $agent; code=$?; done
            exit $code

            """;
    }

    private static string VariableOf(string key) =>
        $"SWARM_{key.Replace(":", "__", StringComparison.Ordinal).ToUpperInvariant()}";

    // Paths are expanded on the pilot's host, where the home folder and the variables can differ.
    private string ShellValueOf(string key, string value) =>
        key.StartsWith("Plugins:", StringComparison.Ordinal) ? PathTemplate.ForShell(value)
        : SettingsProvider.TemplateOf(settings, key) is { } template ? PathTemplate.ForShell(template)
        : Quoted(value);

    private static string Quoted(string value) => ShellWords.Quote(value);

    private IEnumerable<KeyValuePair<string, string>> Shared() => settings.AsEnumerable()
        .Where(
            one => one.Value is not null
                && !s_agentSpecificKeys.Contains(one.Key.Split(':')[0], StringComparer.OrdinalIgnoreCase)
            && !one.Key.Equals("Fabric:Root", StringComparison.OrdinalIgnoreCase))
        .Select(one => KeyValuePair.Create(one.Key, one.Value!))
        .OrderBy(one => one.Key, StringComparer.Ordinal);
}
