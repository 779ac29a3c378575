using Swarm.Analysis.Traces;

namespace Swarm.Dashboard.Charts;

/// <summary>The bytes that one agent fetched from one source for a campaign.</summary>
public sealed record DataFlow(string Source, string Target, long SizeBytes)
{
    /// <summary>The source of bytes that no activity produced. It is not a valid agent name.</summary>
    public const string Inputs = "campaign inputs";

    /// <summary>
    /// The flows, largest first. The log has the bytes that each attempt fetched, but not their senders, so they are
    /// attributed to the agents that produced its inputs, in proportion to the outputs that its agent did not have.
    /// </summary>
    public static IReadOnlyList<DataFlow> Of(CampaignTrace trace)
    {
        Dictionary<(string Source, string Target), long> flows = [];
        Dictionary<(int Producer, string Target), long> fetched = [];
        foreach (AttemptSpan span in AttemptSpan.AllOf(trace).Where(span => span.Attempt.Figures?.StagedBytes > 0)
            .OrderBy(span => span.StartMicros))
        {
            string target = span.Attempt.Agent;
            (int Producer, string Agent, long Missing)[] remote =
            [
                .. from parent in span.Activity.Definition.Parents
                   let made = trace.Activities[parent].Attempts.LastOrDefault(attempt =>
                       attempt.State == ActivityState.Completed && attempt.EndedMicros <= span.Attempt.AssignedMicros)
                   where made is not null && made.Agent != target
                   select (parent, made.Agent,
                       Math.Max(0, made.OutputBytes - fetched.GetValueOrDefault((parent, target)))),
            ];
            long left = span.Attempt.Figures!.StagedBytes;
            long missing = remote.Sum(source => source.Missing);
            foreach ((int producer, string agent, long size) in remote.Where(source => source.Missing > 0))
            {
                long share = left >= missing ? size : (long)((Int128)left * size / missing);
                (left, missing) = (left - share, missing - size);
                fetched[(producer, target)] = fetched.GetValueOrDefault((producer, target)) + share;
                flows[(agent, target)] = flows.GetValueOrDefault((agent, target)) + share;
            }

            flows[(Inputs, target)] = flows.GetValueOrDefault((Inputs, target)) + left;
        }

        return
        [
            .. flows.Where(flow => flow.Value > 0).OrderByDescending(flow => flow.Value)
                .Select(flow => new DataFlow(flow.Key.Source, flow.Key.Target, flow.Value)),
        ];
    }
}
