using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Peers;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Receipts;

/// <summary>Lists or forgets the lost submissions at every member, since each may have seen different ones.</summary>
internal sealed class LostRequestHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    ReceiptFile file,
    OrphanedCampaigns orphans,
    SubmissionHandler submissions,
    UserAuthenticator users,
    GrpcPeerTransport peers)
{
    private const int CallsAtOnce = 16;

    /// <exception cref="SwarmException">The agent is still starting, or cannot verify the caller.</exception>
    internal async Task<V1.LostReply> HandleAsync(V1.LostRequest request, CancellationToken cancellationToken)
    {
        (Member[] others, string[] absent) = await reader.QueryAsync(
            (core, _) => (
                core.Queries.View.Members.Where(member => member.Agent != facts.Agent).ToArray(),
                DescribeAbsent(core.Queries).ToArray()),
            cancellationToken);
        V1.LostReply own = await HandleHereAsync(request, cancellationToken);
        var replies = new V1.LostReply[others.Length];
        await Parallel.ForAsync(
            0,
            others.Length,
            new ParallelOptions { MaxDegreeOfParallelism = CallsAtOnce, CancellationToken = cancellationToken },
            async (i, token) => replies[i] = await AskAsync(others[i], request, token));
        return new V1.LostReply
        {
            Lost = { LostSubmissions.Merge(replies.Append(own).SelectMany(reply => reply.Lost)) },
            Folders = { replies.Prepend(own).SelectMany(reply => reply.Folders).Take(ReceiptFile.Capacity) },
            Problems = { replies.SelectMany(reply => reply.Problems), absent },
        };
    }

    /// <summary>Answers a peer for this agent alone.</summary>
    internal async Task<V1.LostReply> ServeAsync(V1.LostRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await HandleHereAsync(request, cancellationToken);
        }
        catch (Exception refusal) when (refusal is SwarmException or FormatException)
        {
            return new V1.LostReply { Problems = { $"{facts.Agent}: {refusal.Message}" } };
        }
    }

    /// <summary>The error for the id of a campaign that this agent knows to be lost; null for any other.</summary>
    internal SwarmException? ErrorFor(string? id) => !file.Lost.Any(one => !one.IsTrigger && one.Id == id) ? null : new(
        ErrorCode.UnknownCampaign, $"a restore or recovery of the log has lost campaign {id}; see 'swarm pool lost'");

    // Those that went without being stopped, apart from pilots, and those that are still joining.
    private IEnumerable<string> DescribeAbsent(CoreQueries queries) =>
        queries.Departures.Where(gone => !gone.HasLeft).Select(gone => gone.Member).Concat(queries.Candidates)
            .Where(member => member.Capabilities.EndsMicros == 0).Select(member => member.Agent).Distinct()
            .Where(agent => agent != facts.Agent && queries.View.Find(agent) is null
                && queries.GetEvictionReason(agent) is null)
            .Select(agent => $"{agent} is absent; if it is gone for good, run 'swarm agent evict {agent}'");

    private async Task<V1.LostReply> HandleHereAsync(V1.LostRequest request, CancellationToken cancellationToken)
    {
        // An agent joins only after it has compared its receipts with the log.
        if (await reader.QueryAsync((core, _) => core.Self == default, cancellationToken))
        {
            throw new SwarmException(ErrorCode.NotReady, "the agent has not joined its swarm yet; try again soon");
        }

        if (request.Folders)
        {
            IEnumerable<string> paths = orphans.FindFolders().Take(ReceiptFile.Capacity);
            return new V1.LostReply
            {
                Folders = { paths.Select(path => new V1.LostFolder { Agent = facts.Agent.Text, Path = path }) },
            };
        }

        return new V1.LostReply
        {
            Lost = { (request.Forget.Count > 0 ? Forget(request) : file.Lost).Select(LostSubmissions.Encode) },
        };
    }

    private Receipt[] Forget(V1.LostRequest request)
    {
        if (request.Order?.Proof is null && !users.IsLocal)
        {
            throw new SwarmException(
                ErrorCode.NotAllowed,
                "this account has no user certificate, and only an owner or an operator may forget a submission; if "
                + "the CA's host is lost, run 'swarm ca restore'");
        }

        CampaignOwner user =
            submissions.Authenticate(string.Join(' ', ["forget", .. request.Forget]), request.Order).User;
        HashSet<string> ids = [.. request.Forget];
        return file.Forget(one => ids.Contains(one.Id)
            && CampaignPermissions.GetRefusalReason(user, new CampaignOwner(one.Owner, []), "") is null);
    }

    private async Task<V1.LostReply> AskAsync(
        Member member, V1.LostRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await peers.LostAsync(member.Agent, member.Endpoint, request, cancellationToken);
        }
        catch (SwarmException failure)
        {
            return new V1.LostReply { Problems = { $"{member.Agent}: {failure.Message}" } };
        }
    }
}
