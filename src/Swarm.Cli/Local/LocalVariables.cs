using System.Text;
using Swarm.Model;

namespace Swarm.Cli.Local;

/// <summary>
/// Compares a command's variables with those that the running local agent passes to programs. They may be secrets, so
/// only their digests are stored.
/// </summary>
internal static class LocalVariables
{
    /// <summary>Records the agent's values of <c>TZ</c> and <c>execution.passEnvironment</c>.</summary>
    internal static void Write(LocalFolder folder, IEnumerable<string> passed, Func<string, string?> variable) =>
        File.WriteAllLines(FileIn(folder), passed.Append("TZ").Except(["PATH"]).Select(name => LineOf(name, variable)));

    /// <summary>The warning about those that this command has other values for, if there are any.</summary>
    internal static IEnumerable<string> WarningsFor(LocalFolder folder, Func<string, string?> variable)
    {
        string[] lines = File.Exists(FileIn(folder)) ? File.ReadAllLines(FileIn(folder)) : [];
        string[] other =
            [.. lines.Select(line => line.Split('=')[0]).Where(name => !lines.Contains(LineOf(name, variable)))];
        return other.Length == 0 ? [] :
        [
            $"activities get {string.Join(", ", other)} from the shell that started the local agent, not from this "
                + "one; use .Env(...), or wait until the agent's other campaigns have ended",
        ];
    }

    private static string FileIn(LocalFolder folder) => Path.Combine(folder.Path, "variables");

    private static string LineOf(string name, Func<string, string?> variable) =>
        $"{name}={Digest.Of(Encoding.UTF8.GetBytes(variable(name) ?? ""))}";
}
