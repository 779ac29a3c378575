using System.Text;
using Swarm.Agent.EventLog.Connection;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.EventLog;

/// <summary>
/// Records at the broker which content was uploaded for which campaign, because the log does not refer to it until the
/// campaign is accepted. A lease is a subject in the object store's stream, with one message for each digest.
/// </summary>
/// <remarks>Every method throws <c>NatsException</c> if the broker refuses or does not reply.</remarks>
internal sealed class UploadLeases(BrokerConnection broker, LogStreams streams, LogSubjects subjects, TimeProvider time)
{
    /// <summary>The most subjects in one reply of the broker. A list of this length may be incomplete.</summary>
    internal const int MaxListed = 100_000;

    // No user has this name.
    private const string NoClaims = "(removed)";

    private readonly string _prefix = $"$O.{subjects.Blobs}.C.lease.";

    /// <summary>Records an upload. Those without a campaign share a lease for each day.</summary>
    /// <returns>The sequence number of the record.</returns>
    internal Task<ulong> AddAsync(CampaignId? campaign, Digest digest, CancellationToken cancellationToken) =>
        AppendAsync(campaign, digest.ToString(), cancellationToken);

    /// <summary>Records who made an upload, in a message that the readers of digests skip.</summary>
    internal Task<ulong> AddOwnerAsync(
        CampaignId? campaign, Digest digest, CampaignOwner user, CancellationToken cancellationToken) =>
        AppendAsync(campaign, $"{user.Name} {digest}", cancellationToken);

    /// <summary>Records who has put content without a campaign. Unlike a lease, the record does not end.</summary>
    internal Task<ulong> ClaimAsync(Digest digest, CampaignOwner user, CancellationToken cancellationToken) =>
        PublishAsync(ClaimsOf(digest), user.Name, cancellationToken);

    /// <summary>Ends all claims to some content, which has been removed.</summary>
    internal Task<ulong> EndClaimsAsync(Digest digest, CancellationToken cancellationToken) =>
        PublishAsync(ClaimsOf(digest), NoClaims, cancellationToken);

    /// <summary>The users who have put some content since it was last removed.</summary>
    internal async Task<HashSet<string>> ClaimantsOfAsync(Digest digest, CancellationToken cancellationToken)
    {
        IEnumerable<(string Text, long)> records = await ReadRecordsAsync(ClaimsOf(digest), cancellationToken);
        return [.. records.Select(record => record.Text).Reverse().TakeWhile(name => name != NoClaims)];
    }

    /// <summary>What a user has uploaded for a campaign, or for none, as far as those leases still exist.</summary>
    internal async Task<HashSet<Digest>> UploadsOfAsync(
        CampaignOwner user, CampaignId? campaign, CancellationToken cancellationToken)
    {
        HashSet<Digest> digests = [];
        foreach (UploadLease lease in await ListAsync(cancellationToken))
        {
            if (lease.Campaign is null || lease.Campaign == campaign)
            {
                digests.UnionWith((await ReadAsync(lease, $"{user.Name} ", cancellationToken)).Digests);
            }
        }

        return digests;
    }

    /// <summary>The leases, including those that have ended.</summary>
    internal async Task<UploadLease[]> ListAsync(CancellationToken cancellationToken) =>
    [
        .. from stored in await streams.CountBySubjectAsync(subjects.BlobStream, _prefix + "*", cancellationToken)
           let name = stored.Key[_prefix.Length..]
           where Names.IsToken(name.TrimStart('_'), CampaignId.MaxLength)
           select new UploadLease(stored.Key, CampaignId.TryParse(name, out CampaignId id) ? id : null),
    ];

    /// <summary>The content of a lease, and whether its last upload is too long ago to count.</summary>
    internal Task<(HashSet<Digest> Digests, bool IsExpired)> ReadAsync(
        UploadLease lease, CancellationToken cancellationToken) => ReadAsync(lease, "", cancellationToken);

    private string ClaimsOf(Digest digest) => $"$O.{subjects.Blobs}.C.claim.{digest}";

    private Task<ulong> AppendAsync(CampaignId? campaign, string record, CancellationToken cancellationToken) =>
        PublishAsync(
            _prefix + (campaign?.Text ?? $"_{DateOnly.FromDateTime(time.GetUtcNow().UtcDateTime).DayNumber}"),
            record,
            cancellationToken);

    private Task<ulong> PublishAsync(string subject, string record, CancellationToken cancellationToken) =>
        broker.PublishAsync(
            subject, Encoding.UTF8.GetBytes(record), id: null, BrokerConnection.ApiTimeout, cancellationToken).AsTask();

    private async Task<(HashSet<Digest> Digests, bool IsExpired)> ReadAsync(
        UploadLease lease, string prefix, CancellationToken cancellationToken)
    {
        HashSet<Digest> digests = [];
        long lastMicros = 0;
        foreach ((string text, long micros) in await ReadRecordsAsync(lease.Subject, cancellationToken))
        {
            lastMicros = micros;
            if (text.StartsWith(prefix, StringComparison.Ordinal)
                && Digest.TryParse(text[prefix.Length..], out Digest digest))
            {
                digests.Add(digest);
            }
        }

        TimeSpan age = time.GetUtcNow() - DateTimeOffset.UnixEpoch.AddMicroseconds(lastMicros);
        return (digests, age > UploadLease.Duration);
    }

    private async Task<List<(string Text, long Micros)>> ReadRecordsAsync(
        string subject, CancellationToken cancellationToken)
    {
        List<(string, long)> found = [];
        await using OrderedReader records = new(broker, subjects.BlobStream, "obj", after: 0, subject);
        for (ulong left = await records.OpenAsync(cancellationToken); left > 0; left--)
        {
            // A lease may have been purged since it was listed.
            Delivery record = await broker.SendAsync(records.NextAsync, BrokerConnection.ApiTimeout, cancellationToken);
            found.Add((Encoding.UTF8.GetString(record.Data.Span), record.Micros));
        }

        return found;
    }
}
