using System.Globalization;
using System.Runtime.InteropServices;

namespace Swarm.Cli.Mcp.Processes;

/// <summary>
/// Gives a command that the server starts a session of its own. The command then has no terminal, and one signal
/// reaches all that it has started.
/// </summary>
internal static partial class CommandSession
{
    private const string ServerVariable = "SWARM_MCP_SERVER";
    private const int KillSignal = 9;
    private const int TerminateSignal = 15;

    // A timer stops when it is collected.
    private static ITimer? s_serverCheck;

    /// <summary>How long a command may take to clean up before it is killed.</summary>
    internal static TimeSpan Grace => TimeSpan.FromSeconds(5);

    /// <summary>Sets the variable that makes a child of this process start a session.</summary>
    internal static void Request(IDictionary<string, string?> variables) =>
        variables[ServerVariable] = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);

    /// <summary>Starts the session if the parent requested one. It ends even if the parent is killed.</summary>
    internal static void StartIfRequested()
    {
        if (Environment.GetEnvironmentVariable(ServerVariable) is { } text && int.TryParse(text, out int server))
        {
            Environment.SetEnvironmentVariable(ServerVariable, null);
            _ = StartSession();
            EndWith(server);
        }
    }

    /// <summary>Kills a command and what is left of its process group.</summary>
    internal static void Kill(int command) => _ = Signal(-command, KillSignal);

    private static void EndWith(int server)
    {
        TimeSpan interval = TimeSpan.FromSeconds(1);
        int signal = TerminateSignal;
        s_serverCheck = TimeProvider.System.CreateTimer(_ => Check(), null, interval, interval);
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            if (ParentId() != server)
            {
                Kill(Environment.ProcessId);
            }
        };

        void Check()
        {
            if (ParentId() != server)
            {
                s_serverCheck?.Change(Grace, Grace);
                _ = Signal(-Environment.ProcessId, Interlocked.Exchange(ref signal, KillSignal));
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "setsid")]
    private static partial int StartSession();

    [LibraryImport("libc", EntryPoint = "getppid")]
    private static partial int ParentId();

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int processId, int signal);
}
