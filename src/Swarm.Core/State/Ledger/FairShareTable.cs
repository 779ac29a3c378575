using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// What each owner and each campaign holds and how long it has waited: the input of the fair-share order. It is derived
/// from the log, so all agents order alike, but no entry's validity depends on it. An account exists only while it has
/// ready activities or open attempts.
/// </summary>
internal sealed partial class FairShareTable
{
    /// <summary>A campaign with ready work and nothing running gains one priority level in this time.</summary>
    internal const long AgeingMicros = 600_000_000;

    private const int MinChanges = 64;

    private readonly Dictionary<string, Account> _owners = [];
    private readonly Dictionary<CampaignId, (CampaignRecord Record, Account Own, Account Owner)> _campaigns = [];
    private List<CampaignId> _changes = [];
    private long _turns;

    /// <summary>The campaigns whose accounts have changed, in order. A new list means that all may have.</summary>
    internal IReadOnlyList<CampaignId> Changes => _changes;

    /// <summary>The broker's time of the current entry.</summary>
    internal long BrokerMicros { get; set; }

    /// <summary>The resources of all members together.</summary>
    internal ResourceSum Total { get; private set; }

    /// <summary>Starts a new view.</summary>
    internal void OnViewChanged(MemberView view)
    {
        Total = view.Members.Aggregate(default(ResourceSum), (sum, member) => sum.Plus(member.Capabilities.Total));
        _changes = [];
    }

    /// <summary>A campaign with its account and its owner's; null when it has neither ready nor open work.</summary>
    internal (CampaignRecord Record, Account Own, Account Owner)? Find(CampaignId id) =>
        _campaigns.TryGetValue(id, out (CampaignRecord, Account, Account) found) ? found : null;

    /// <summary>The priority of a campaign with what it has gained by ageing.</summary>
    internal long PriorityOf(CampaignRecord campaign, Account account) => campaign.Graph.Settings.Priority
        + (account.Open > 0 ? 0 : (BrokerMicros - account.ServedMicros) / AgeingMicros);

    /// <summary>The broker's time before which an unchanged account gains no priority.</summary>
    internal long NextAgeingMicros(Account account) =>
        BrokerMicros + AgeingMicros - ((BrokerMicros - account.ServedMicros) % AgeingMicros);

    /// <summary>Counts activities that became ready or stopped being ready.</summary>
    internal void CountReady(CampaignRecord campaign, int change)
    {
        (Account own, Account owner) = AccountsOf(campaign);
        own.Ready += change;
        owner.Ready += change;
        RemoveIfEmpty(campaign, own, owner);
    }

    /// <summary>Counts an attempt that was opened (1) or closed (-1).</summary>
    internal void CountOpen(CampaignRecord campaign, Resources needs, int change)
    {
        (Account own, Account owner) = AccountsOf(campaign);
        foreach (Account account in (ReadOnlySpan<Account>)[own, owner])
        {
            account.Open += change;
            account.Held = change > 0 ? account.Held.Plus(needs) : account.Held.Minus(needs);
            Serve(account);
        }

        NoteChange(campaign);
        RemoveIfEmpty(campaign, own, owner);
    }

    private (Account Own, Account Owner) AccountsOf(CampaignRecord campaign)
    {
        if (Find(campaign.Graph.Id) is { } known)
        {
            return (known.Own, known.Owner);
        }

        if (!_owners.TryGetValue(campaign.Owner.Name, out Account? owner))
        {
            _owners[campaign.Owner.Name] = owner = Serve(new Account());
        }

        Account own = Serve(new Account());
        _campaigns[campaign.Graph.Id] = (campaign, own, owner);
        NoteChange(campaign);
        return (own, owner);
    }

    // Reading a longer list would cost more than sorting all campaigns again.
    private void NoteChange(CampaignRecord campaign)
    {
        _changes = _changes.Count > MinChanges + (2 * _campaigns.Count) ? [] : _changes;
        _changes.Add(campaign.Graph.Id);
    }

    private Account Serve(Account account)
    {
        account.Turn = ++_turns;
        account.ServedMicros = BrokerMicros;
        return account;
    }

    private void RemoveIfEmpty(CampaignRecord campaign, Account own, Account owner)
    {
        if (own.Ready + own.Open == 0)
        {
            _campaigns.Remove(campaign.Graph.Id);
            NoteChange(campaign);
        }

        if (owner.Ready + owner.Open == 0)
        {
            _owners.Remove(campaign.Owner.Name);
        }
    }

    /// <summary>The usage of one owner or campaign.</summary>
    internal sealed class Account
    {
        /// <summary>The number of its ready activities.</summary>
        internal int Ready { get; set; }

        /// <summary>The number of its open attempts.</summary>
        internal int Open { get; set; }

        /// <summary>What its open attempts need together.</summary>
        internal ResourceSum Held { get; set; }

        /// <summary>
        /// When it was created, or an attempt of it was last opened or closed, by the broker's clock.
        /// </summary>
        internal long ServedMicros { get; set; }

        /// <summary>The same moment as a unique number. Of two equal shares the lower number goes first.</summary>
        internal long Turn { get; set; }
    }
}
