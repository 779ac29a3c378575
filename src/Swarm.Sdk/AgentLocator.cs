using System.Net.Sockets;

namespace Swarm.Sdk;

/// <summary>
/// Finds agents: by name through their sockets on this machine, by the path of a socket, or by <c>host:port</c>.
/// </summary>
/// <param name="variable">Reads an environment variable.</param>
public sealed class AgentLocator(Func<string, string?> variable)
{
    /// <summary>The environment variable with a comma-separated list of the agents to use.</summary>
    public const string AgentVariable = "SWARM_AGENT";

    /// <summary>The name of the socket in a state folder.</summary>
    internal const string SocketInState = "agent.sock";

    private const string SocketSuffix = ".sock";

    /// <summary>A locator that reads this process's environment.</summary>
    public static AgentLocator Default { get; } = new(Environment.GetEnvironmentVariable);

    /// <summary>The folder below which agents keep their state: <c>$XDG_STATE_HOME/swarm</c>.</summary>
    public string StateRoot => Path.Combine(
        GetNonEmptyVariable("XDG_STATE_HOME")
            ?? Path.Combine(GetNonEmptyVariable("HOME") ?? Path.GetTempPath(), ".local", "state"), "swarm");

    /// <summary>The folder of run-time sockets, <c>$XDG_RUNTIME_DIR/swarm</c>; null when the system has none.</summary>
    public string? RuntimeRoot =>
        GetNonEmptyVariable("XDG_RUNTIME_DIR") is { } folder ? Path.Combine(folder, "swarm") : null;

    /// <summary>The folder with the user's credentials for remote agents: <c>$XDG_DATA_HOME/swarm/user</c>.</summary>
    public string UserFolder => Path.Combine(DataRoot, "user");

    /// <summary>The folder for the user's persistent data: <c>$XDG_DATA_HOME/swarm</c>.</summary>
    public string DataRoot => Path.Combine(
        GetNonEmptyVariable("XDG_DATA_HOME")
            ?? Path.Combine(GetNonEmptyVariable("HOME") ?? Path.GetTempPath(), ".local", "share"), "swarm");

    /// <summary>The file with the addresses of some members, for a user without an agent.</summary>
    internal string MembersFile => Path.Combine(UserFolder, "members");

    /// <summary>The default state folder of an agent.</summary>
    public string StateFolderOf(string name) => Path.Combine(StateRoot, name);

    /// <summary>The path of an agent's socket.</summary>
    /// <param name="name">The agent's name.</param>
    /// <param name="stateFolder">The agent's state folder.</param>
    public string SocketOf(string name, string stateFolder) =>
        RuntimeRoot is { } root ? Path.Combine(root, name + SocketSuffix) : Path.Combine(stateFolder, SocketInState);

    /// <summary>Resolves the agents to use.</summary>
    /// <param name="wanted">
    /// Comma-separated names, sockets or <c>host:port</c>. Null selects <see cref="AgentVariable"/>, or else the first
    /// running local agent in name order, or else the members that <c>swarm join</c> has remembered.
    /// </param>
    /// <param name="note">Receives a message for the user if there were several local agents to choose from.</param>
    /// <exception cref="SwarmException">
    /// There is no agent (<see cref="ErrorCode.PeerUnreachable"/>), or an address is invalid.
    /// </exception>
    public IReadOnlyList<AgentAddress> Locate(string? wanted, Action<string>? note = null)
    {
        string? text = string.IsNullOrWhiteSpace(wanted) ? GetNonEmptyVariable(AgentVariable) : wanted;
        if (text is not null)
        {
            return [.. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(
                Parse)];
        }

        IReadOnlyList<AgentAddress> local = Local();
        if (local.Count == 0 && Members() is [_, ..] members)
        {
            return members;
        }

        if (local.Count == 0 && DescribeStarting() is { } starting)
        {
            throw new SwarmException(ErrorCode.PeerUnreachable, starting);
        }

        if (local.Count == 0)
        {
            throw new SwarmException(
                ErrorCode.PeerUnreachable,
                (DescribeElsewhere() ?? DescribeDead()) is { } hint ? $"No agent runs on this machine. {hint}" :
                "No agent runs on this machine. Add --local to use a private one, as in 'swarm campaign run FILE "
                    + "--local'. Or start one with 'swarm agent start', or name another with --agent or SWARM_AGENT.");
        }

        if (local.Count > 1)
        {
            string others = string.Join(", ", local.Skip(1).Select(agent => agent.Text));
            note?.Invoke($"Using agent '{local[0].Text}'; also here: {others}. Choose with --agent NAME.");
        }

        return [local[0]];
    }

    /// <summary>The local agents whose sockets accept connections, in name order.</summary>
    public IReadOnlyList<AgentAddress> Local() => [.. Sockets()
        .GroupBy(found => found.Name, StringComparer.Ordinal)
        .Select(same => same.First())
        .OrderBy(found => found.Name, StringComparer.Ordinal)
        .Where(found => IsListening(found.Path))
        .Select(found => OfSocket(found.Name, found.Path))];

    /// <summary>The members in <see cref="MembersFile"/>.</summary>
    internal IReadOnlyList<AgentAddress> Members() => !File.Exists(MembersFile) ? []
        : [.. File.ReadAllLines(MembersFile).Select(line => line.Trim()).Where(line => line.Length > 0).Select(Parse)];

    /// <summary>Says where to find an agent of a host that shares this home folder; null if there is none.</summary>
    /// <param name="name">The agent's name; null for any.</param>
    internal string? DescribeElsewhere(string? name = null) =>
        StateFolders(name).Select(LeaseRecord.DescribeElsewhere).FirstOrDefault(one => one is not null);

    /// <summary>Says that an agent which does not answer has a process; null if it has none.</summary>
    /// <param name="name">The agent's name; null for any.</param>
    internal string? DescribeStarting(string? name = null) =>
        StateFolders(name).Where(AgentProcess.IsAlive).Select(folder => Printable.Of(Path.GetFileName(folder)))
            .FirstOrDefault() is { } found
            ? $"Agent '{found}' is starting or stopping, so try again. 'swarm agent logs {found}' or its service's "
                + "journal says what it waits for. If it has its own 'socket', pass that path to --agent."
            : null;

    private IEnumerable<string> StateFolders(string? name) =>
        (Directory.Exists(StateRoot) ? Directory.GetDirectories(StateRoot) : []).Order(StringComparer.Ordinal)
            .Where(folder => name is null || Path.GetFileName(folder) == name);

    // An agent that is stopped removes its socket.
    private string? DescribeDead() => Sockets().Select(found => Printable.Of(found.Name)).FirstOrDefault() is { } name
        ? $"Agent '{name}' has ended without being stopped; its log says why. Start it as before, or with 'swarm "
            + $"agent start --name {name} --detach', to continue. For a private agent, add --local."
        : null;

    private AgentAddress Parse(string text)
    {
        if (text.Contains('/') || text.EndsWith(SocketSuffix, StringComparison.Ordinal))
        {
            return OfSocket(text, text);
        }

        int colon = text.LastIndexOf(':');
        if (colon > 0 && ushort.TryParse(text.AsSpan(colon + 1), out ushort port) && port > 0
            && Uri.TryCreate($"https://{text}", UriKind.Absolute, out Uri? uri) && uri.PathAndQuery == "/")
        {
            return new AgentAddress(text, uri) { UserFolder = UserFolder };
        }

        return AgentId.TryParse(text, out _)
            ? OfSocket(text, SocketByName(text))
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(text)}' is not an agent address: give the agent's name, the path of its socket, "
                    + "or host:port. An IPv6 address needs brackets, as in [fd00::1]:7411.");
    }

    private AgentAddress OfSocket(string name, string path) =>
        AgentAddress.OfSocket(name, path) with { UserFolder = UserFolder };

    private string SocketByName(string name) =>
        Sockets().Where(found => found.Name == name).Select(found => found.Path).FirstOrDefault()
        ?? SocketOf(name, StateFolderOf(name));

    private IEnumerable<(string Name, string Path)> Sockets()
    {
        if (RuntimeRoot is { } root && Directory.Exists(root))
        {
            foreach (string path in Directory.EnumerateFiles(root, "*" + SocketSuffix))
            {
                yield return (Path.GetFileNameWithoutExtension(path), path);
            }
        }

        if (Directory.Exists(StateRoot))
        {
            foreach (string folder in Directory.EnumerateDirectories(StateRoot))
            {
                string path = Path.Combine(folder, SocketInState);
                if (File.Exists(path))
                {
                    yield return (Path.GetFileName(folder), path);
                }
            }
        }
    }

    /// <summary>Whether the socket accepts connections. Its file can outlive the agent.</summary>
    internal static bool IsListening(string path)
    {
        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return true;
        }
        catch (Exception dead) when (dead is SocketException or ArgumentException)
        {
            return false;
        }
    }

    private string? GetNonEmptyVariable(string name) => variable(name) is { Length: > 0 } value ? value : null;
}
