namespace Swarm.Model;

/// <summary>
/// Says which outputs the program of an open campaign has read. Like those that a step reads, they are no results.
/// </summary>
/// <remarks>
/// A step lists the values that were read before it in <see cref="ActivitySpec.Awaited"/>. Any other reading is
/// marked by an empty bundled file, <c>.swarm-seen/KEY.read/ACTIVITY/OUTPUT</c>.
/// </remarks>
internal static class ProgramReads
{
    private const string Suffix = ".read";

    private static readonly Digest s_nothing = Digest.Of([]);

    /// <summary>The mark for an output.</summary>
    /// <param name="key">Tells the reading from the others of its campaign.</param>
    /// <param name="output">The output.</param>
    internal static CarriedFile MarkOf(string key, DataRef.Output output) => new(
        RefPath.Join(
            $"{UserPaths.SeenFolder}/{key}{Suffix}/{output.Activity}", ResultLayout.FirstSegmentOf(output.Path)),
        0,
        s_nothing,
        false);

    /// <summary>The marks for the values that a program has read after it has added its last step.</summary>
    internal static IEnumerable<CarriedFile> MarksOf(IEnumerable<AwaitedStep> last) =>
        ValuesOf(last).Select(value => MarkOf("last", value));

    /// <summary>The output that a bundled file marks; null for any other file.</summary>
    internal static DataRef.Output? MarkedBy(CarriedFile file) =>
        RefPath.IsWithin(file.Path, UserPaths.SeenFolder) && file.Path.Split('/') is [_, var key, var step, .. var path]
        && key.EndsWith(Suffix, StringComparison.Ordinal) ? new(step, string.Concat(path)) : null;

    /// <summary>All outputs that the program has read. A value includes its arrays and files.</summary>
    internal static IEnumerable<DataRef.Output> In(CampaignGraph graph) => !graph.Settings.IsOpen ? []
        : ValuesOf(graph.Activities.SelectMany(step => step.Awaited))
            .Concat(graph.Files.Select(MarkedBy).OfType<DataRef.Output>())
            .SelectMany(IEnumerable<DataRef.Output> (read) =>
                read.Path == LoggedValues.File ? [read, new(read.Activity, FunctionCalls.Attachments)] : [read]);

    private static IEnumerable<DataRef.Output> ValuesOf(IEnumerable<AwaitedStep> awaited) =>
        awaited.Where(step => !step.IsForEffect).Select(step => new DataRef.Output(step.Activity, LoggedValues.File));
}
