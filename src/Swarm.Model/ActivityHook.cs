namespace Swarm.Model;

/// <summary>Makes an activity a hook: it runs on an event, and its outcome does not affect the campaign's.</summary>
/// <param name="On">The event.</param>
/// <param name="Target">The activity whose event it is; null for the campaign.</param>
public sealed record ActivityHook(HookEvent On, string? Target = null)
{
    /// <summary>The variable with the event: <c>start</c>, <c>success</c> or <c>failure</c>.</summary>
    public const string EventVariable = "SWARM_HOOK_EVENT";

    /// <summary>The variable with an id that is the same in all attempts for one event.</summary>
    public const string IdVariable = "SWARM_HOOK_ID";

    /// <summary>The variable with the campaign's name.</summary>
    public const string CampaignVariable = "SWARM_HOOK_CAMPAIGN";

    /// <summary>The variable with the target's name, or with that of the campaign's first failed activity.</summary>
    public const string ActivityVariable = "SWARM_HOOK_ACTIVITY";

    /// <summary>The most hooks of a campaign itself.</summary>
    internal const int MaxOfCampaign = 32;

    /// <summary>Whether it waits for all other activities of the campaign.</summary>
    internal bool IsClosing => Target is null && On != HookEvent.Start;
}
