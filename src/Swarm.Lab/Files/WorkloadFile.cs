using Swarm.Sdk.Formats;

namespace Swarm.Lab.Files;

/// <summary>A campaign program, Pegasus workflow or WfFormat instance that an experiment names.</summary>
/// <param name="Arguments">The arguments of a program.</param>
internal sealed record WorkloadFile(string Path, string[] Arguments, WfFormatOptions Replay);
