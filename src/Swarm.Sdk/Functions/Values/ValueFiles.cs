namespace Swarm.Sdk.Functions.Values;

/// <summary>The names of the files in which values travel (docs/design/functions.md).</summary>
internal static class ValueFiles
{
    /// <summary>A call's result, or the array of the results of some calls of a map.</summary>
    internal const string Value = "value.json";

    /// <summary>The folder beside it with the large arrays and the files that it refers to.</summary>
    internal const string Attachments = "value.json.files";

    /// <summary>The folder into which a list is split. Part 7 is <c>7/7.json</c>, beside its attachments.</summary>
    internal const string Parts = "parts";

    internal const string PartPattern = "*/*.json";

    /// <summary>The folder with the results that a call reads, in its working directory.</summary>
    internal const string Results = ".swarm-values";

    /// <summary>The folder of the assemblies, in the working directory.</summary>
    internal const string Code = ".swarm-code";
}
