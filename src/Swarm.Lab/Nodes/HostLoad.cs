namespace Swarm.Lab.Nodes;

/// <summary>For how long a host has been observed, and for how much of that time it was overloaded.</summary>
internal sealed record HostLoad(double Seconds, double OverloadedSeconds);
