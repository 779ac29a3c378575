namespace Swarm.Model;

/// <summary>The limits of an activity that are sized from earlier runs. What it declares is their ceiling.</summary>
[Flags]
internal enum AutomaticLimits
{
    None = 0,
    Memory = 1,
    Time = 2,
    Both = Memory | Time,
}
