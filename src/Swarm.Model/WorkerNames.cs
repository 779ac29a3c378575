namespace Swarm.Model;

/// <summary>The name of a worker is that of its host, a hyphen and a random part.</summary>
internal static class WorkerNames
{
    internal static string HostOf(string worker) => worker.LastIndexOf('-') is > 0 and int end ? worker[..end] : worker;
}
