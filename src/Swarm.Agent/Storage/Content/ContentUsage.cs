namespace Swarm.Agent.Storage.Content;

/// <summary>The number and total size of the files in the content store.</summary>
internal readonly record struct ContentUsage(long Files, long Bytes);
