using Swarm.Cli.Agent;
using Swarm.Sdk;

namespace Swarm.Cli.Local;

/// <summary>The state folder of the local agent, the private agent behind <c>--local</c>.</summary>
/// <remarks>
/// It is <c>$XDG_STATE_HOME/swarm/_local/HOST</c>. No agent can be called <c>_local</c>, and discovery does not look
/// that deep. Hosts that share a home folder each have their own.
/// </remarks>
/// <param name="Path">Its full path.</param>
internal sealed record LocalFolder(string Path)
{
    /// <summary>The name of the local agent.</summary>
    internal const string AgentName = "localhost";

    private const string SocketName = "local.sock";

    /// <summary>
    /// An exclusive lock that serializes starting and stopping the agent with commands attaching and detaching.
    /// </summary>
    internal string TransitionLock => In("transition.lock");

    /// <summary>Locked shared by every command that uses the agent.</summary>
    internal string UsersLock => In("users.lock");

    /// <summary>The agent's log.</summary>
    internal string LogFile => In(ResolvedAgentConfig.LogFileName);

    /// <summary>The agent's process; null when none runs.</summary>
    internal PidFile? Process => PidFile.Read(Path) is { } written && written.IsAlive() ? written : null;

    /// <summary>The address of the agent that runs, or ran last.</summary>
    internal AgentAddress? Address =>
        ReadSocket() is { } socket ? AgentAddress.OfSocket(AgentName, socket) : null;

    /// <summary>Where the agent listens, unless that path is too long or its file system has no sockets.</summary>
    internal string UsualSocket => In(SocketName);

    // Commands may differ in TMPDIR and XDG_RUNTIME_DIR, so the agent records where it listens.
    private string SocketRecord => In("socket.path");

    /// <summary>The folder of this user on this host.</summary>
    internal static LocalFolder Of(AgentLocator locator, string host)
    {
        string name = string.Concat(host.ToLowerInvariant().Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'));
        return new(System.IO.Path.GetFullPath(
            System.IO.Path.Combine(locator.StateRoot, "_local", name.Length > 0 ? name : AgentName)));
    }

    /// <summary>Creates the folder, and closes it to other users.</summary>
    /// <exception cref="HostConfigurationException">It cannot be created, or belongs to another user.</exception>
    internal void Prepare()
    {
        try
        {
            OwnerOnly.CreateFolder(Path);
            File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HostConfigurationException(
                $"The local agent's state folder '{Path}' cannot be used: {refused.Message} Set XDG_STATE_HOME to a "
                + "writable folder.",
                refused);
        }
    }

    /// <summary>Chooses and records the control socket: in this folder if possible, else in a temporary one.</summary>
    internal string ChooseSocket()
    {
        ForgetSocket();
        string socket = SocketFolder.CanBind(UsualSocket) ? UsualSocket : SocketFolder.CreateFor(SocketName);
        File.WriteAllText(SocketRecord + ".new", socket);
        File.Move(SocketRecord + ".new", SocketRecord, overwrite: true);
        return socket;
    }

    /// <summary>Removes the record of the control socket, and its temporary folder if it has one.</summary>
    internal void ForgetSocket()
    {
        if (ReadSocket() is { } socket && socket != UsualSocket)
        {
            SocketFolder.Remove(socket);
        }

        File.Delete(SocketRecord);
    }

    /// <summary>Lets the broker choose a free port at its next start. No peer needs the old one.</summary>
    internal void ForgetBrokerPort()
    {
        if (File.Exists(In("broker/port")))
        {
            File.Delete(In("broker/port"));
        }
    }

    private string? ReadSocket()
    {
        try
        {
            return File.ReadAllText(SocketRecord) is { } path
                && path.EndsWith('/' + SocketName, StringComparison.Ordinal)
                ? path : null;
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private string In(string name) => System.IO.Path.Combine(Path, name);
}
