namespace Swarm.Sdk.Steering;

/// <summary>What a program wants of a step that it waits for.</summary>
internal enum Wanted
{
    End,
    Files,
    Value,
}
