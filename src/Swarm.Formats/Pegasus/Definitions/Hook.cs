using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A command that runs at some events of a job or workflow.</summary>
/// <param name="On">The events.</param>
/// <param name="Command">The program and its arguments. No shell interprets them.</param>
/// <param name="At">Where it is defined.</param>
internal sealed record Hook(HookEvents On, IReadOnlyList<string> Command, Position At);
