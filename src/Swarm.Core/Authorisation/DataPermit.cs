using Swarm.Core.Membership;

namespace Swarm.Core.Authorisation;

/// <summary>
/// Which paths at agents somebody may read and write. What lies at an agent is that agent's to give, wherever it is
/// read; what a campaign left there is its owner's besides.
/// </summary>
/// <param name="view">The members.</param>
/// <param name="ownerOf">Whose campaign has an id; null when none has.</param>
internal readonly struct DataPermit(MemberView view, Func<CampaignId, CampaignOwner?> ownerOf)
{
    /// <summary>Why an agent would not read or write what an activity names, for people; null when it would.</summary>
    internal string? WhyNot(AgentId self, Capabilities own, CampaignOwner owner, ActivitySpec activity)
    {
        foreach (ActivityInput input in activity.Inputs)
        {
            string? refusal = input.Ref switch
            {
                DataRef.At at => WhyNotRead(self, own, at, owner),
                DataRef.Uri { Scheme: "file" or "local" } file => own.Allow.WhyNotUse(self, owner, file.Rest),
                _ => null,
            };
            if (refusal is not null)
            {
                return refusal;
            }
        }

        // An activity runs where it writes.
        foreach (DataRef output in activity.Outputs)
        {
            if (output is DataRef.At at
                && (own.Allow.WhyNotUse(self, owner, at.Path) ?? WhyNotTheirs(at, owner, "write there")) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    /// <summary>
    /// Why a path at an agent is not given to somebody, for people; null when it is, or nobody is there. Any of those
    /// whose place it is may answer, so each has to give it: the one that is asked too, be it in the view or not.
    /// </summary>
    internal string? WhyNotRead(AgentId self, Capabilities own, DataRef.At at, CampaignOwner reader) =>
        (own.IsAt(self, at.Place) ? own.Allow.WhyNotUse(self, reader, PathOf(at)) : null)
        ?? view.At(at.Place)
            .Select(holder => holder.Capabilities.Allow.WhyNotUse(holder.Agent, reader, PathOf(at)))
            .FirstOrDefault(refusal => refusal is not null)
        ?? WhyNotTheirs(at, reader, "read its outputs");

    private static string PathOf(DataRef.At at) => at.IsAbsolute ? "/" + at.Path : at.Path;

    // Where an absolute path leads only its agent knows, which lets no other name lead to campaigns.
    private string? WhyNotTheirs(DataRef.At at, CampaignOwner user, string deed)
    {
        if (at.IsAbsolute || user.IsOf(CampaignOwner.Operators) || !RefPath.IsWithin(at.Path, RefPath.Campaigns))
        {
            return null;
        }

        string shown = Printable.Of(at.ToString(), 100);
        return at.Path.Split('/') is [_, var name, ..]
            && CampaignId.TryParse(name, out CampaignId id) && ownerOf(id) is { } owner
                ? Rights.WhyNot(user, owner, deed) is { } refusal ? $"'{shown}': {refusal}" : null
                : $"'{shown}' is for the outputs of others too: name a campaign of your own, as in "
                    + $"{at.Place}://{RefPath.Campaigns}/ID/PATH, or another folder";
    }
}
