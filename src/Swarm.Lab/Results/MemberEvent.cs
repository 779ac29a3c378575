namespace Swarm.Lab.Results;

/// <summary>An agent left or entered the view. All agents are members when a run begins.</summary>
internal sealed record MemberEvent(double Seconds, string Agent, bool IsMember);
