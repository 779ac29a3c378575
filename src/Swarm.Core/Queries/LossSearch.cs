using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Queries;

/// <summary>
/// Says which results to look for, one level of the DAG at a time, to find all that were lost with an attempt's input:
/// the inputs of the lost results, and what other activities need from the same or from departed agents.
/// </summary>
/// <param name="order">The attempt.</param>
/// <param name="missed">The producer whose output it failed to fetch; -1 before it has tried.</param>
public sealed class LossSearch(RunOrder order, int missed)
{
    private readonly SortedDictionary<int, LostOutput> _lost = [];
    private readonly List<int> _readers = [order.Activity.Index];
    private int _level;
    private bool _hasStaleInput;

    /// <summary>What the attempt's result must report; null if no input is lost or the swarm is too old.</summary>
    public IReadOnlyList<LostOutput>? Report => _lost.Count > 0 || _hasStaleInput ? [.. _lost.Values] : null;

    /// <summary>The results to look for next; empty at the end.</summary>
    public IReadOnlyList<NeededOutput> Next(CoreQueries queries)
    {
        if (queries.Protocol < ProtocolVersion.LostOutputs || _lost.Count == LostOutput.MaxReported
            || queries.Find(order.Activity.Campaign)?.Record is not { Owner.Site: null } campaign)
        {
            return [];
        }

        List<NeededOutput> next = [.. _readers.SelectMany(reader => InputsOf(campaign, reader))];
        if (_level == 0)
        {
            _hasStaleInput = campaign.ProducersOf(order.Activity.Index).Any(producer => IsStale(campaign, producer));
            next = [.. next.Select(one => one with { WasMissed = one.Producer.Index == missed && !_hasStaleInput })];
        }
        else if (_level == 1 && _lost.Count > 0)
        {
            next.AddRange(InputsAtRisk(campaign, queries.View));
        }

        _level++;
        _readers.Clear();
        return [.. next.Where(one => !_lost.ContainsKey(one.Producer.Index)).Distinct()];
    }

    /// <summary>Records that a result was not found.</summary>
    public void Add(NeededOutput output, bool isDenied)
    {
        int producer = output.Producer.Index;
        if (_lost.Count < LostOutput.MaxReported && _lost.TryAdd(producer, new(producer, output.Attempt, isDenied)))
        {
            _readers.Add(producer);
        }
    }

    // Another attempt has reported the loss since this one was assigned.
    private bool IsStale(CampaignRecord campaign, int producer) =>
        campaign.Activities[producer].State != ActivityState.Completed
        || campaign.Activities[producer].ReadyMicros > campaign.Activities[order.Activity.Index].ReadyMicros;

    private IEnumerable<NeededOutput> InputsAtRisk(CampaignRecord campaign, MemberView view)
    {
        HashSet<AgentId> losers = [.. _lost.Keys.Select(producer => campaign.Activities[producer].Holder.Agent)];
        return Enumerable.Range(0, campaign.Activities.Length)
            .Where(reader => reader != order.Activity.Index && RecomputePlan.NeedsInputs(campaign, reader))
            .SelectMany(reader => InputsOf(campaign, reader))
            .Where(one => losers.Contains(one.Holder) || !view.Has(campaign.Activities[one.Producer.Index].Holder));
    }

    private IEnumerable<NeededOutput> InputsOf(CampaignRecord campaign, int reader)
    {
        foreach (ActivityInput input in campaign.Graph.Activities[reader].Inputs)
        {
            if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer)
                && RecomputePlan.CanBeLost(campaign, producer) && (input.Mirrors.Count == 0 || producer == missed))
            {
                ActivityRecord made = campaign.Activities[producer];
                yield return new NeededOutput(
                    order.Activity with { Index = producer }, made.Attempt, made.Holder.Agent, made.Outputs!, input);
            }
        }
    }
}
