namespace Swarm.Core.State.Ledger;

/// <summary>Tells the activities of a scheduled campaign the time for which it was scheduled.</summary>
internal static class TriggerTime
{
    /// <summary>An activity with that variable, unless it runs no program or is repeatable.</summary>
    /// <remarks>Other firings reuse the result of a repeatable activity, so that must not depend on the time.</remarks>
    internal static ActivitySpec AddTo(CampaignGraph graph, ActivitySpec spec)
    {
        if (TriggerInputs.TimeOf(graph) is not { } time
            || spec.IsRepeatable || spec.Plugin is "noop" or "transfer" or WebhookAddress.Plugin or Expansion.Plugin)
        {
            return spec;
        }

        Dictionary<string, string> variables = new(spec.Environment, StringComparer.Ordinal);
        return variables.TryAdd(TriggerInputs.TimeVariable, time) ? spec with { Environment = variables } : spec;
    }
}
