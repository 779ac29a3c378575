using System.Globalization;

namespace Swarm.Model;

/// <summary>Reads the ids of triggers' campaigns, which have the form <c>NAME-NUMBER-NONCE</c>.</summary>
internal static class TriggerFirings
{
    /// <summary>The number of the firing that started a campaign; null if no trigger of this name did.</summary>
    internal static long? NumberOf(string trigger, CampaignId campaign) =>
        campaign.Text.StartsWith(trigger, StringComparison.Ordinal)
        && campaign.Text[trigger.Length..].Split('-') is ["", var number, { Length: 8 }]
        && long.TryParse(number, CultureInfo.InvariantCulture, out long firing) ? firing : null;
}
