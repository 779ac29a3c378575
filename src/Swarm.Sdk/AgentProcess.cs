namespace Swarm.Sdk;

/// <summary>Finds the process of an agent that does not listen at its socket.</summary>
internal static class AgentProcess
{
    /// <summary>The file in a state folder with the agent's process id and start time.</summary>
    internal const string FileName = "agent.pid";

    // Counted from the state, which follows the name in /proc/PID/stat.
    private const int StartField = 19;

    /// <summary>Whether the agent of a state folder has a live process on this host.</summary>
    internal static bool IsAlive(string folder)
    {
        try
        {
            return File.ReadAllText(Path.Combine(folder, FileName)).Split(' ', '\n') is [var id, var start, ..]
                && File.ReadAllText($"/proc/{id}/stat").Split(") ")[^1].Split(' ') is [not "Z", ..] fields
                && fields.ElementAtOrDefault(StartField) == start;
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return false;
        }
    }
}
