namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>How a job uses a file.</summary>
/// <param name="Lfn">The logical file name, which is the file's path in the job's working directory.</param>
/// <param name="Link">Whether the job reads or writes it.</param>
/// <param name="Line">The line in the workflow.</param>
internal sealed record FileUse(string Lfn, LinkType Link, int Line)
{
    /// <summary>Whether a written file is a result.</summary>
    public bool IsStagedOut { get; init; } = true;

    /// <summary>Whether the file may be missing.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Whether a sub-workflow cannot be imported without it.</summary>
    public bool IsForPlanning { get; init; }

    public IReadOnlyDictionary<string, string> Metadata { get; init; } = Annotations.None.Metadata;

    /// <summary>Whether a result is listed in the output replica catalog.</summary>
    internal bool IsRegistered { get; init; } = true;

    internal bool IsRead => Link is LinkType.Input or LinkType.InOut;

    internal bool IsWritten => Link != LinkType.Input;
}
