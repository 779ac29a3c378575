using System.Net.Sockets;
using System.Text.Json;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// The message from a campaign program to its parent <c>swarm</c> process, over a private socket: one line of JSON,
/// followed in plan mode by the encoded campaign.
/// </summary>
/// <param name="Id">The campaign's id.</param>
/// <param name="Name">The campaign's name.</param>
/// <param name="Agents">
/// The agents it was sent to, in the format of <c>SWARM_AGENT</c>; empty for the local agent.
/// </param>
/// <param name="SizeBytes">The number of bytes that follow; 0 if the campaign was dispatched.</param>
internal sealed record CampaignNotice(string Id, string Name, string Agents, int SizeBytes)
{
    /// <summary>Warnings to show to the user.</summary>
    public IReadOnlyList<string> Warnings { get; set; } = [];

    /// <summary>Whether the SDK has seen the request to resume. One that predates resuming ignores it.</summary>
    public bool IsResuming { get; set; }

    /// <summary>The campaign that the program itself asks to resume; null for none.</summary>
    public string? Resumes { get; set; }

    /// <summary>Whether the SDK reads the <see cref="LaunchRequest"/>. One that predates it does not.</summary>
    public bool ReadsLaunch { get; set; }

    /// <summary>The path of the compiled program; empty from an older SDK.</summary>
    public string Program { get; set; } = "";

    /// <summary>Whether it has functions, whose values the program prints itself. An older SDK says none.</summary>
    public FunctionShare Functions { get; set; }

    /// <summary>The number of this run of the program if the campaign is open; else 0.</summary>
    public long Writer { get; set; }

    /// <summary>What its owner signs if the swarm runs the program, as lines of text; else empty.</summary>
    public IReadOnlyList<string> Bounds { get; set; } = [];

    /// <inheritdoc cref="FrozenCampaign.ContinuesAfter"/>
    public long ContinuesAfter { get; set; }

    /// <summary>What the check of an edited program has found; null for any other run.</summary>
    public Steering.RehearsalReport? Rehearsal { get; set; }

    /// <summary>Selects the program's mode: <c>run</c>, <c>detach</c> or <c>plan</c>.</summary>
    internal const string ModeVariable = "SWARM_CAMPAIGN_MODE";

    /// <summary>The path of the socket.</summary>
    internal const string PipeVariable = "SWARM_CAMPAIGN_PIPE";

    /// <summary>The mode in which the program exits once the campaign is frozen.</summary>
    internal const string PlanMode = "plan";

    /// <summary>The mode in which the program exits instead of waiting.</summary>
    internal const string DetachMode = "detach";

    private const int MaxLineBytes = 64 * 1024;
    private const int MaxWarnings = 20;

    /// <summary>Whether a command has started this program.</summary>
    internal static bool HasParent => Environment.GetEnvironmentVariable(PipeVariable) is { Length: > 0 };

    /// <summary>Whether this program has dispatched a campaign.</summary>
    internal static bool HasAnnounced { get; private set; }

    /// <summary>Whether the program is to exit instead of waiting.</summary>
    internal static bool IsDetached => Environment.GetEnvironmentVariable(ModeVariable) == DetachMode;

    /// <summary>Whether the campaign is only checked.</summary>
    internal static bool IsPlan => Environment.GetEnvironmentVariable(ModeVariable) == PlanMode;

    /// <summary>Whether the campaign is only checked, by a command that uses no agent.</summary>
    internal static bool IsPlanWithoutAgent =>
        IsPlan && string.IsNullOrEmpty(Environment.GetEnvironmentVariable(AgentLocator.AgentVariable));

    /// <summary>In plan mode, sends the campaign to the parent process and exits with 0.</summary>
    internal static async Task PlanAndExitAsync(FrozenCampaign frozen, CancellationToken cancellationToken)
    {
        if (IsPlan && Environment.GetEnvironmentVariable(PipeVariable) is { Length: > 0 } pipe)
        {
            await SendAsync(pipe, Of(frozen, frozen.Bytes.Length), frozen.Bytes, cancellationToken)
                .ConfigureAwait(false);
            Environment.Exit(ExitCode.Done);
        }
    }

    /// <summary>Tells the parent process that an edited program has passed its check.</summary>
    internal static Task ReportAsync(Steering.RehearsalReport report) => SendAsync(
        Environment.GetEnvironmentVariable(PipeVariable)!, new("", "", "", 0) { Rehearsal = report }, default, default);

    /// <summary>In detach mode, exits instead of waiting for a campaign.</summary>
    internal static void ExitIfDetached()
    {
        if (IsDetached)
        {
            Environment.Exit(ExitCode.Done);
        }
    }

    /// <summary>Notifies the parent process, if any, that the campaign was dispatched.</summary>
    internal static async Task AnnounceAsync(
        FrozenCampaign frozen, IReadOnlyList<string> warnings, CancellationToken cancellationToken)
    {
        HasAnnounced = true;
        if (Environment.GetEnvironmentVariable(PipeVariable) is { Length: > 0 } pipe)
        {
            try
            {
                CampaignNotice notice = Of(frozen, 0) with { Warnings = [.. warnings.Take(MaxWarnings)] };
                await SendAsync(pipe, notice, default, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception gone) when (gone is SocketException or IOException)
            {
                // The parent process has exited. The campaign is dispatched regardless.
            }
        }
    }

    /// <summary>Reads a notice and the bytes after it; null when the connection ended before one came.</summary>
    internal static async Task<(CampaignNotice Notice, byte[] Campaign)?> ReadAsync(
        Stream stream, CancellationToken cancellationToken)
    {
        byte[] line = new byte[MaxLineBytes];
        int length = 0;
        while (length < line.Length
            && await stream.ReadAsync(line.AsMemory(length, 1), cancellationToken).ConfigureAwait(false) == 1
            && line[length] != '\n')
        {
            length++;
        }

        if (length == 0 || length == line.Length)
        {
            return null;
        }

        CampaignNotice notice = JsonSerializer.Deserialize(line.AsSpan(0, length), LaunchJson.Default.CampaignNotice)
            ?? throw new InvalidDataException("the campaign program sent no notice");
        byte[] campaign = new byte[notice.SizeBytes];
        await stream.ReadExactlyAsync(campaign, cancellationToken).ConfigureAwait(false);
        return (notice, campaign);
    }

    private static CampaignNotice Of(FrozenCampaign frozen, int sizeBytes) => new(
        frozen.Graph.Id.Text,
        frozen.Graph.Name,
        Environment.GetEnvironmentVariable(AgentLocator.AgentVariable) ?? "",
        sizeBytes)
    {
        Warnings = frozen.Warnings,
        IsResuming = CampaignResume.Requested is not null,
        Resumes = frozen.Resumes,
        ReadsLaunch = true,
        Program = Environment.GetCommandLineArgs()[0],
        Functions = FunctionsOf(frozen.Graph.Activities.SelectMany(one => one.WithBodies())) is var share
            && share == FunctionShare.None && frozen.Graph.Settings.IsOpen ? FunctionShare.Some : share,
        Writer = frozen.Writer,
        Bounds = frozen.Graph.Program < 0 ? [] : Steering.SignedBounds.Describe(frozen.Graph).Split('\n'),
        ContinuesAfter = frozen.ContinuesAfter,
    };

    // Joins, generators and no-ops only connect the others.
    private static FunctionShare FunctionsOf(IEnumerable<ActivitySpec> all) =>
        !all.Any(FunctionCalls.IsCall) ? FunctionShare.None
        : all.All(one => FunctionCalls.IsCall(one) || one.Plugin is Expansion.Plugin or "noop") ? FunctionShare.All
        : FunctionShare.Some;

    private static async Task SendAsync(
        string pipe, CampaignNotice notice, ReadOnlyMemory<byte> campaign, CancellationToken cancellationToken)
    {
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(pipe), cancellationToken).ConfigureAwait(false);
        using NetworkStream stream = new(socket);
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(notice, LaunchJson.Default.CampaignNotice), (byte)'\n'];
        await stream.WriteAsync(line, cancellationToken).ConfigureAwait(false);

        // The command hangs up once it has all it expects, and even an empty write then fails.
        if (!campaign.IsEmpty)
        {
            await stream.WriteAsync(campaign, cancellationToken).ConfigureAwait(false);
        }
    }
}
