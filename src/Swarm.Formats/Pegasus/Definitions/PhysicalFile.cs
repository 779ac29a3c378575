namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>One copy of a file.</summary>
/// <param name="Site">The site that has it.</param>
/// <param name="Pfn">Its path or URL.</param>
/// <param name="Folder">The folder against which a relative path is resolved.</param>
internal sealed record PhysicalFile(string Site, string Pfn, string Folder)
{
    /// <summary>The site of the machine that submits the workflow.</summary>
    internal const string LocalSite = "local";
}
