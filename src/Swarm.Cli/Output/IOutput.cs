namespace Swarm.Cli.Output;

/// <summary>Writes command results to standard output in the requested format.</summary>
internal interface IOutput
{
    /// <summary>Writes a result.</summary>
    void Write(Report report);

    /// <summary>Writes one item of a stream as one line.</summary>
    /// <param name="report">The item.</param>
    /// <param name="line">The item's human-readable form.</param>
    void WriteEvent(Report report, string line);
}
