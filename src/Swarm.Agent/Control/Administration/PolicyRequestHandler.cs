using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Shows and sets the swarm's scheduling policy.</summary>
internal sealed class PolicyRequestHandler(AgentOptions options, ICoreReader reader, SubmissionHandler submissions)
{
    private const int MaxEstimates = 50;

    internal Task<V1.PolicyStatus> ShowAsync(CancellationToken cancellationToken) =>
        reader.QueryAsync((core, now) => StatusOf(core.Queries, now), cancellationToken);

    /// <summary>Appends the change, and returns once it is applied.</summary>
    internal async Task<V1.PolicyStatus> SetAsync(V1.SetPolicyRequest request, CancellationToken cancellationToken)
    {
        PolicySettings settings = PolicyCodec.Read(request.Settings);
        ulong before = await reader.QueryAsync((core, _) => Check(core.Queries, settings), cancellationToken);
        await submissions.RequestAsync(
            new LogEntry.PolicyChanged(settings),
            request.Order,
            queries => StatusOf(queries, reader.Now) is var status
                && status.Revision > before && status.Settings.Equals(request.Settings),
            why => new SwarmException(
                ErrorCode.PeerRefused, $"the policy was not set: {why}; 'swarm policy show' has the policy in force"),
            cancellationToken);
        return await ShowAsync(cancellationToken);
    }

    // Returns the current revision.
    private ulong Check(CoreQueries queries, PolicySettings settings)
    {
        string? problem = PolicyNames.GetProblem(settings)
            ?? (PolicyNames.Find(settings.Name) != PolicyKind.Llm ? null
            : queries.View.Find(settings.Adviser) is null
                ? $"the adviser '{settings.Adviser}' is not a running member; 'swarm agent list' shows them"
            : settings.Adviser == options.Id && options.Adviser.Endpoint is null
                ? $"agent {options.Name} has no model: start it with the settings 'adviser.endpoint' and "
                    + "'adviser.model', or name an agent that has them with --adviser"
            : null);
        return problem is null
            ? queries.Policy.LastChange.Revision : throw new SwarmException(ErrorCode.BadReference, problem);
    }

    private V1.PolicyStatus StatusOf(CoreQueries queries, Instant now)
    {
        PolicyQueries policy = queries.Policy;
        long nextCall = policy.Calls.NextCallMicros(policy.Settings.CallsPerHour);
        return new V1.PolicyStatus
        {
            Settings = PolicyCodec.Write(policy.Settings),
            Agent = options.Name,
            Revision = policy.LastChange.Revision,
            SetBy = policy.LastChange.By,
            SetMicros = policy.LastChange.Micros,
            Answers = policy.Calls.Answers,
            Fallbacks = policy.Calls.Fallbacks,
            Problem = policy.Calls.Problem,
            NextCallMicros = Math.Max(0, nextCall - queries.EstimateBrokerMicros(now)),
            Decisions =
            {
                policy.RecentDecisions(now).Select(one => new V1.PolicyStatus.Types.Decision
                {
                    Advice = PolicyCodec.Write(one.Advice),
                    ActivityName = one.Name,
                    AgeMicros = one.AgeMicros,
                }),
            },
            Estimates =
            {
                policy.Learned.OrderBy(one => one.SuccessPermille).Take(MaxEstimates)
                    .Select(one => new V1.PolicyStatus.Types.Estimate
                    {
                        Agent = one.Agent.Text,
                        Owner = one.Owner,
                        Kind = one.Kind,
                        Runs = one.Runs,
                        SuccessPermille = one.SuccessPermille,
                    }),
            },
        };
    }
}
