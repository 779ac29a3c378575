using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>The campaigns that go on when somebody interrupts the command that dispatched them.</summary>
internal sealed class OpenCampaigns(CommandContext context)
{
    private static readonly TimeSpan s_cancelLimit = TimeSpan.FromSeconds(30);

    private readonly List<string> _open = [];

    /// <summary>Whether there ever was one.</summary>
    internal bool HadAny { get; private set; }

    /// <summary>The campaign that is being submitted: nobody knows yet whether it was accepted.</summary>
    internal string? Sent { get; set; }

    /// <summary>What is said when none goes on.</summary>
    internal string WhenNone { get; set; } = "Interrupted; nothing was dispatched.";

    /// <summary>A campaign was accepted.</summary>
    internal void Add(string id)
    {
        HadAny = true;
        Sent = null;
        _open.Add(id);
    }

    /// <summary>A campaign has ended.</summary>
    internal void End(string id) => _open.Remove(id);

    /// <summary>Cancels what goes on, or says how to come back to it.</summary>
    internal async Task LeaveAsync(bool cancels)
    {
        using SwarmClient client = context.Connect();
        using CancellationTokenSource limit = new(s_cancelLimit, context.Time);
        string[] left = Sent is null ? [.. _open] : [.. _open, Sent];
        foreach (string id in left)
        {
            context.Terminal.Say(cancels ? await CancelAsync(client, id, limit.Token) : Detached(id));
        }

        if (left.Length == 0)
        {
            context.Terminal.Say(WhenNone);
        }
    }

    private async Task<string> CancelAsync(SwarmClient client, string id, CancellationToken cancellationToken)
    {
        try
        {
            return await client.CancelCampaignAsync(id, "interrupted", cancellationToken)
                ? $"Canceled campaign {id}." : $"Campaign {id} had ended before it could be canceled.";
        }
        catch (SwarmException unknown) when (unknown.Code == ErrorCode.UnknownCampaign)
        {
            // The agent may still be about to take it.
            return $"Campaign {id} may have been accepted, and is not canceled.{Ways(id)}";
        }
    }

    /// <summary>Says how to return to a campaign that is left running.</summary>
    internal string Detached(string id) =>
        (id == Sent ? $"Campaign {id} may have been accepted." : "Detached; the campaign goes on.") + Ways(id);

    private string Ways(string id) =>
        $"\n  watch it:  swarm campaign watch {id}{context.AgentFlag}"
        + $"\n  cancel it: swarm campaign cancel {id}{context.AgentFlag}";
}
