using System.Runtime.CompilerServices;
using Grpc.Core;
using Swarm.Sdk.Functions.Results;
using Swarm.Sdk.Views;

namespace Swarm.Sdk;

/// <summary>
/// A dispatched campaign. It keeps running when no client is connected; disposing only stops watching it.
/// </summary>
public sealed class CampaignRun : IDisposable
{
    private readonly SwarmClient _client;
    private readonly bool _ownsClient;
    private readonly Lock _lock = new();
    private long _lastSeen;
    private Task<CampaignResult>? _completion;

    internal CampaignRun(SwarmClient client, CampaignId id, bool ownsClient)
    {
        _client = client;
        _ownsClient = ownsClient;
        Id = id.Text;
        Holders = new HolderWait(client, Id);
        Values = new Wire.ReadValues(client, Id);
    }

    /// <summary>The campaign's id.</summary>
    public string Id { get; }

    /// <summary>Warnings for the user, such as that a large file has only one replica. Usually empty.</summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>
    /// Completes when the campaign ends. Watching starts on first access and survives lost connections.
    /// </summary>
    public Task<CampaignResult> Completion
    {
        get
        {
            lock (_lock)
            {
                return _completion ??= CompleteAsync(CancellationToken.None);
            }
        }
    }

    internal SwarmClient Client => _client;

    internal HolderWait Holders { get; }

    internal Wire.ReadValues Values { get; }

    /// <summary>Tells the futures that are awaited when their activities end.</summary>
    internal ActivityEnds Ends
    {
        get
        {
            lock (_lock)
            {
                return field ??= new ActivityEnds(this);
            }
        }
    }

    /// <summary>Gets the handle of an activity.</summary>
    public ActivityHandle this[Activity activity] => new(_client, Id, activity.Name);

    /// <summary>Gets the handle of an activity by name.</summary>
    public ActivityHandle this[string activity] => new(_client, Id, activity);

    /// <summary>
    /// Streams past and then live events, in order, until the campaign ends. After a lost connection it reconnects, to
    /// another agent if <c>SWARM_AGENT</c> lists several, without losing or repeating events.
    /// </summary>
    /// <param name="after">Only events with a higher number are returned; 0 for all.</param>
    /// <param name="cancellationToken">Stops watching.</param>
    /// <exception cref="SwarmException">No agent has responded in time, or the campaign is unknown.</exception>
    public IAsyncEnumerable<CampaignEvent> Events(long after = 0, CancellationToken cancellationToken = default) =>
        ReadEventsAsync(after, withValues: false, cancellationToken);

    /// <summary>The same, optionally with <see cref="CampaignEvent.Value"/>.</summary>
    internal async IAsyncEnumerable<CampaignEvent> ReadEventsAsync(
        long after, bool withValues, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        Authoring.CampaignNotice.ExitIfDetached();
        if (!withValues)
        {
            Steering.HostedProgram.ExitIfRunning();
        }

        long highestSeen = Volatile.Read(ref _lastSeen);
        await foreach (CampaignEvent change in _client.WatchAsync(Id, after, highestSeen, cancellationToken, withValues)
            .ConfigureAwait(false))
        {
            Volatile.Write(ref _lastSeen, Math.Max(_lastSeen, change.Number));
            yield return change;
        }
    }

    /// <summary>Cancels all unfinished activities. The call is idempotent.</summary>
    /// <param name="reason">The reason, stored with the campaign.</param>
    /// <param name="cancellationToken">Stops waiting for the response.</param>
    /// <returns>False if the campaign had already ended.</returns>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    public Task<bool> CancelAsync(string reason = "", CancellationToken cancellationToken = default) =>
        _client.CancelCampaignAsync(Id, reason, cancellationToken);

    /// <summary>Gets the state of the campaign and its activities.</summary>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    public Task<CampaignReport> ShowAsync(CancellationToken cancellationToken = default) =>
        _client.ShowCampaignAsync(Id, cancellationToken: cancellationToken);

    /// <summary>Fetches its final outputs; see <see cref="SwarmClient.SaveResultsAsync"/>.</summary>
    public Task<IReadOnlyList<string>> SaveResultsAsync(string folder, CancellationToken cancellationToken = default) =>
        _client.SaveResultsAsync(Id, folder, OutputScope.Final, cancellationToken);

    /// <summary>Stops watching. The campaign keeps running.</summary>
    public void Dispose()
    {
        if (_ownsClient)
        {
            _client.Dispose();
        }
    }

    private async Task<CampaignResult> CompleteAsync(CancellationToken cancellationToken)
    {
        Authoring.CampaignNotice.ExitIfDetached();
        Steering.HostedProgram.ExitIfRunning();
        CampaignReport report = await TryAwaitEndAsync(cancellationToken).ConfigureAwait(false)
            ?? await FollowToEndAsync(cancellationToken).ConfigureAwait(false);
        return new CampaignResult(report.Summary, report.RootCause, report.Published);
    }

    // A watch that skips every change closes at the campaign's end. That halves the client's CPU time for a campaign
    // of no-ops. Null if anything interferes; the full watch then handles or reports it.
    private async Task<CampaignReport?> TryAwaitEndAsync(CancellationToken cancellationToken)
    {
        try
        {
            Protocol.V1.WatchCampaignRequest request = new() { Campaign = Id, After = long.MaxValue };
            await foreach (Protocol.V1.CampaignChange _ in _client.Connection
                .ReadAsync((c, r, o) => c.WatchCampaign(r, o), request, cancellationToken).ConfigureAwait(false))
            {
            }

            CampaignReport report = await ShowEndAsync(cancellationToken).ConfigureAwait(false);
            return report.Summary.State.IsFinal() && report.Summary.LastChange >= Volatile.Read(ref _lastSeen)
                ? report : null;
        }
        catch (Exception failure) when (failure is RpcException or SwarmException)
        {
            // After a lost connection, an agent that does not know the campaign is one that lags. A watch that does not
            // start at the first event waits for such an agent.
            if (failure is RpcException lost && Wire.RpcErrors.IsUnreachable(lost))
            {
                Interlocked.CompareExchange(ref _lastSeen, 1, 0);
                _client.Connection.FailOver();
            }

            return null;
        }
    }

    private async Task<CampaignReport> FollowToEndAsync(CancellationToken cancellationToken)
    {
        // A retried campaign has earlier end events, so read until the stream ends.
        await foreach (CampaignEvent _ in Events(Volatile.Read(ref _lastSeen), cancellationToken)
            .ConfigureAwait(false))
        {
        }

        return await ShowEndAsync(cancellationToken).ConfigureAwait(false);
    }

    private Task<CampaignReport> ShowEndAsync(CancellationToken cancellationToken) =>
        _client.ShowPublishedAsync(Id, new ActivityPage(Limit: 1), cancellationToken);
}
