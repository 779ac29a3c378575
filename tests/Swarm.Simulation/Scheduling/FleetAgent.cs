namespace Swarm.Simulation.Scheduling;

/// <summary>One agent of a fleet.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Cores">Its number of cores.</param>
/// <param name="SpeedPermille">The speed of each core; 1000 is the reference.</param>
/// <param name="UpBytesPerSecond">Its upload bandwidth.</param>
/// <param name="DownBytesPerSecond">Its download bandwidth.</param>
/// <param name="FailsFast">Whether all its runs fail at once.</param>
public sealed record FleetAgent(
    AgentId Id, int Cores, int SpeedPermille, long UpBytesPerSecond, long DownBytesPerSecond, bool FailsFast = false);
