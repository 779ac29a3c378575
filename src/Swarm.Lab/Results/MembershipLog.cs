namespace Swarm.Lab.Results;

/// <summary>Turns a series of views into the changes between them.</summary>
internal sealed class MembershipLog(IEnumerable<string> agents)
{
    private readonly List<MemberEvent> _events = [];
    private HashSet<string> _members = [.. agents];

    internal IReadOnlyList<MemberEvent> Events => _events;

    internal bool IsMember(string agent) => _members.Contains(agent);

    internal void OnView(double seconds, IEnumerable<string> view)
    {
        HashSet<string> members = [.. view];
        _events.AddRange(_members.Except(members).Select(agent => new MemberEvent(seconds, agent, IsMember: false)));
        _events.AddRange(members.Except(_members).Select(agent => new MemberEvent(seconds, agent, IsMember: true)));
        _members = members;
    }
}
