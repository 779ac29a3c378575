namespace Swarm.Sdk.Authoring;

/// <summary>
/// The placeholders that an agent expands to paths in arguments: the folder aliases, and the reference of each
/// input that is staged under another name.
/// </summary>
internal sealed class PathPlaceholders(IEnumerable<Input> inputs)
{
    // It keeps the search in a long argument, such as a JSON text, linear.
    private const int MaxReferenceLength = 2048;

    // Output references are excluded, because authors use them deliberately as placeholders.
    private readonly HashSet<string> _texts =
    [
        "@agentdir", "@workingdir", "@outputdir",
        .. from input in inputs
           let reference = Campaign.Read(input)
           where reference is not (null or DataRef.Output) && $"{reference}" != input.Name
           select $"{reference}",
    ];

    /// <summary>Whether one begins an argument or follows a '=' in it, and ends it or precedes a '/'.</summary>
    internal bool Has(string argument) => PartsOf(argument).Any(_texts.Contains);

    private static IEnumerable<string> PartsOf(string argument) =>
        from start in Enumerable.Range(0, argument.Length)
        where start == 0 || argument[start - 1] == '='
        from end in Enumerable.Range(start + 1, Math.Min(argument.Length - start, MaxReferenceLength))
        where end == argument.Length || argument[end] == '/'
        select argument[start..end];
}
