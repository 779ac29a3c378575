namespace Swarm.Model;

/// <summary>The address that a webhook activity names. It is in the log, so it must hold no secret.</summary>
public static class WebhookAddress
{
    /// <summary>The plugin that calls webhooks.</summary>
    public const string Plugin = "webhook";

    /// <summary>The variable that gives a webhook the message of the failure that it reports.</summary>
    internal const string ErrorVariable = "SWARM_WEBHOOK_ERROR";

    /// <summary>The variable that gives a webhook the trigger of its campaign.</summary>
    internal const string TriggerVariable = "SWARM_WEBHOOK_TRIGGER";

    /// <summary>The variable that gives a webhook the files that fired that trigger.</summary>
    internal const string FileVariable = "SWARM_WEBHOOK_FILE";

    /// <summary>Why an address cannot be used, with the remedy and without the address; null if it can.</summary>
    /// <param name="address">An HTTP or HTTPS URL, or the name of an endpoint in the agents' settings.</param>
    public static string? ProblemOf(string address) =>
        Names.IsToken(address, AgentId.MaxLength) ? null
        : !Uri.TryCreate(address, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https")
            ? "its address is neither a URL nor a name; write https://HOST/PATH, or a name from 'webhooks.endpoints'"
        : url.UserInfo.Length + url.Query.Length + url.Fragment.Length > 0
            ? "its URL has a login, a query or a fragment, which every agent could read in the log; ask an operator to "
                + "add it to 'webhooks.endpoints', and use that name"
        : null;

    /// <summary>Checks the webhooks that are hooks, before they are written to the log.</summary>
    internal static IEnumerable<CampaignProblem> ProblemsIn(IEnumerable<ActivitySpec> activities) =>
        from activity in activities
        where activity is { Plugin: Plugin, Hook: not null }
        from problem in activity.Arguments.Select(ProblemOf).OfType<string>()
        select new CampaignProblem(activity.Name, problem, "");
}
