namespace Swarm.Sdk.Functions.Values;

/// <summary>The names of the files in which values travel (docs/design/programs.md).</summary>
internal static class ValueFiles
{
    /// <summary>A call's result, or the array of the results of some calls of a map.</summary>
    internal const string Value = LoggedValues.File;

    /// <inheritdoc cref="FunctionCalls.Attachments"/>
    internal const string Attachments = FunctionCalls.Attachments;

    /// <summary>The aliases of a result; absent if it has none.</summary>
    internal const string Aliases = $"{Attachments}/aliases.json";

    /// <summary>The folder into which a list is split. Part 7 is <c>7/7.json</c>, beside its attachments.</summary>
    internal const string Parts = "parts";

    internal const string PartPattern = "*/*.json";

    /// <inheritdoc cref="FunctionCalls.Results"/>
    internal const string Results = FunctionCalls.Results;

    /// <inheritdoc cref="CallKey.CodeFolder"/>
    internal const string Code = CallKey.CodeFolder;
}
