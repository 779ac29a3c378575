using Swarm.Core.Authorisation;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Runs;

/// <summary>
/// Decides which paths at agents a user may read and write. The policy of the agent that stores the data applies
/// wherever the data is read. A campaign's outputs are also restricted to its owner.
/// </summary>
/// <param name="view">The current view.</param>
/// <param name="ownerOf">Finds a campaign's owner by id; null for an unknown id.</param>
internal readonly struct DataAuthorizer(MemberView view, Func<CampaignId, CampaignOwner?> ownerOf)
{
    /// <summary>
    /// Why an agent would refuse to read or write an activity's references; null if they are allowed.
    /// </summary>
    internal string? GetRefusalReason(AgentId self, Capabilities own, CampaignOwner owner, ActivitySpec activity)
    {
        foreach (ActivityInput input in activity.Inputs)
        {
            string? refusal = input.Ref switch
            {
                DataRef.At at => GetReadRefusalReason(self, own, at, owner),
                DataRef.Uri { Scheme: "file" or "local" } file =>
                    own.Allow.GetPathRefusalReason(self, owner, file.Rest),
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
                && (own.Allow.GetPathRefusalReason(self, owner, at.Path)
                    ?? CheckCampaignOwner(at, owner, "write there")) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    /// <summary>
    /// Why a user may not read a path at an agent; null if allowed or if no agent matches. Any matching agent may serve
    /// the request, so all of them must allow it, including this agent even if it is not in the view.
    /// </summary>
    internal string? GetReadRefusalReason(AgentId self, Capabilities own, DataRef.At at, CampaignOwner reader) =>
        (own.MatchesPlacement(self, at.Place) ? own.Allow.GetPathRefusalReason(self, reader, PathOf(at)) : null)
        ?? view.MembersAt(at.Place)
            .Select(holder => holder.Capabilities.Allow.GetPathRefusalReason(holder.Agent, reader, PathOf(at)))
            .FirstOrDefault(refusal => refusal is not null)
        ?? CheckCampaignOwner(at, reader, "read its outputs");

    private static string PathOf(DataRef.At at) => at.IsAbsolute ? "/" + at.Path : at.Path;

    // Only the owning agent can resolve an absolute path, and it rejects any other path that resolves into the
    // campaigns folder.
    private string? CheckCampaignOwner(DataRef.At at, CampaignOwner user, string action)
    {
        if (at.IsAbsolute || user.IsInGroup(CampaignOwner.Operators) || !RefPath.IsWithin(at.Path, RefPath.Campaigns))
        {
            return null;
        }

        string shown = Printable.Of(at.ToString(), 100);
        return at.Path.Split('/') is [_, var name, ..]
            && CampaignId.TryParse(name, out CampaignId id) && ownerOf(id) is { } owner
                ? CampaignPermissions.GetRefusalReason(user, owner, action) is { } refusal
                    ? $"'{shown}': {refusal}" : null
                : $"'{shown}' also contains other users' outputs: name one of your own campaigns, as in "
                    + $"{at.Place}://{RefPath.Campaigns}/ID/PATH, or another folder";
    }
}
