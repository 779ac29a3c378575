namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>The events at which a hook runs.</summary>
[Flags]
internal enum HookEvents
{
    None = 0,
    Start = 1,
    Success = 2,
    Error = 4,
    End = Success | Error,
    All = Start | End,
}
