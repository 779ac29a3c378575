using Swarm.Protocol.V1;
using ActivityState = Swarm.Model.ActivityState;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Keeps the values that come with a campaign's events, and notices when those that a program has read no longer belong
/// to one run. Thread-safe.
/// </summary>
internal sealed class ReadValues(SwarmClient client, string campaign)
{
    // A restore ends every agent and so takes longer. Thousands of awaits therefore share a few requests.
    private static readonly TimeSpan s_validity = TimeSpan.FromSeconds(1);

    private readonly HashSet<string> _read = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ReadOnlyMemory<byte>> _sent = new(StringComparer.Ordinal);
    private volatile CampaignEvent? _last;
    private long _confirmedAt = client.Connection.Time.GetTimestamp();

    /// <summary>Follows the campaign, and warns if a value that was read is replaced.</summary>
    internal void OnEvent(CampaignEvent change)
    {
        _last = change;
        lock (_read)
        {
            if (change.Activity is not { } name)
            {
                return;
            }

            _sent[name] = change.Value;
            if (change.State == ActivityState.Completed && _read.Remove(name))
            {
                client.Connection.OnNote?.Invoke(
                    $"Warning: '{Printable.Of(name, 60)}' ran again after this program read its value, and later "
                    + $"steps use the new one. If the two can differ, run the file again with --id {campaign}.");
            }
        }
    }

    /// <summary>Reads the value of an activity's latest event; empty if that has none.</summary>
    internal ReadOnlyMemory<byte> Take(string activity)
    {
        lock (_read)
        {
            ReadOnlyMemory<byte> value = _sent.GetValueOrDefault(activity);
            if (!value.IsEmpty)
            {
                _read.Add(activity);
            }

            return value;
        }
    }

    /// <summary>Records a value that has just been fetched.</summary>
    /// <exception cref="SwarmException">A restore has lost the events, so it may be another run's.</exception>
    internal async Task ConfirmAsync(string activity, CancellationToken cancellationToken)
    {
        TimeProvider time = client.Connection.Time;
        long began = time.GetTimestamp();
        if (_last is { } last && time.GetElapsedTime(Volatile.Read(ref _confirmedAt), began) > s_validity)
        {
            long micros = (last.Time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
            SeenChange seen = new() { CampaignId = campaign, Number = last.Number, BrokerMicros = micros };
            await client.Connection.CallAsync(
                (c, r, o) => c.ShowCampaignAsync(r, o),
                new ShowCampaignRequest { Campaign = campaign, Limit = 1, SkipPublished = -1, Seen = seen },
                cancellationToken).ConfigureAwait(false);
            Volatile.Write(ref _confirmedAt, began);
        }

        lock (_read)
        {
            _read.Add(activity);
        }
    }
}
