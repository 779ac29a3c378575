namespace Swarm.Model;

/// <summary>
/// What the SDK, the agent and the host agree on for a program in the swarm (docs/design/programs.md).
/// </summary>
internal static class ProgramActivity
{
    /// <summary>The name of the activity that runs the program.</summary>
    internal const string Name = "campaign-program";

    /// <summary>The argument that makes a function host run the program.</summary>
    internal const string Flag = "--program";

    /// <summary>The variable with the path of the socket that leads to the program's campaign.</summary>
    internal const string SocketVariable = "SWARM_PROGRAM_SOCKET";

    /// <summary>The name of that socket in the folder of the attempt.</summary>
    internal const string Socket = "program.sock";

    /// <summary>Whether an activity has the command of such a program.</summary>
    internal static bool Is(ActivitySpec activity) => activity.Arguments is [FunctionCalls.Program, Flag];
}
