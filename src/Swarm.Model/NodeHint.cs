namespace Swarm.Model;

/// <summary>The last line of a failure on the only node that there was, which says how to get another.</summary>
internal static class NodeHint
{
    private const string Start = "\nhint: no other node was there to try. ";

    /// <summary>The text to append to the message.</summary>
    internal static string For(string group, string host) =>
        $"{Start}If {host} is broken, run 'swarm worker set {group} --exclude {host}'";

    /// <summary>That text in a message; empty if it has none.</summary>
    internal static string In(string message) =>
        message.LastIndexOf(Start, StringComparison.Ordinal) is >= 0 and int at ? message[at..] : "";
}
