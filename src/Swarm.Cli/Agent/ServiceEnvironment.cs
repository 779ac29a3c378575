using System.Text.RegularExpressions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution;

namespace Swarm.Cli.Agent;

/// <summary>Selects the variables of an agent's service, and writes and reads systemd's file of them.</summary>
internal static partial class ServiceEnvironment
{
    /// <summary>Those of a shell's variables that the service needs.</summary>
    internal static KeyValuePair<string, string>[] Select(
        IEnumerable<KeyValuePair<string, string>> shell, AgentOptions options)
    {
        AgentVariables used = new(options);

        // systemd would write an assignment with an invalid name to the journal, with its value.
        return
        [
            .. shell.Where(one => used.Contains(one.Key) && Name().IsMatch(one.Key) && !EndsWithLogin(one))
                .OrderBy(one => one.Key, StringComparer.Ordinal),
        ];
    }

    /// <summary>The file's text. Empty values stay, because an empty list of GPUs means none.</summary>
    internal static string Write(IEnumerable<KeyValuePair<string, string>> variables) =>
        string.Concat(variables.Select(one => $"{one.Key}={ServiceUnit.Quote(one.Value)}\n"));

    /// <summary>The variables of a file, which its owner may have edited.</summary>
    internal static IEnumerable<KeyValuePair<string, string>> Read(string text) =>
        Assignment().Matches(text).Select(match => KeyValuePair.Create(
            match.Groups["name"].Value,
            match.Groups["literal"].Value + Escape().Replace(match.Groups["value"].Value, "$1")));

    // After a reboot such a path is missing, or another user has created it.
    private static bool EndsWithLogin(KeyValuePair<string, string> variable) =>
        variable.Key is "TMPDIR" or "SSH_AUTH_SOCK" && variable.Value.Split('/') is ["", "tmp" or "run", ..];

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex Name();

    [GeneratedRegex(
        """^[ \t]*(?<name>\w+)[ \t]*=[ \t]*(?:"(?<value>(?:\\[\s\S]|[^"\\])*)"|'(?<literal>[^']*)'|(?<value>.*\S)?)""",
        RegexOptions.Multiline)]
    private static partial Regex Assignment();

    [GeneratedRegex("""\\(["\\$`])""")]
    private static partial Regex Escape();
}
