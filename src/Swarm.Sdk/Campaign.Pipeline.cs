using System.Globalization;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Sheets;

namespace Swarm.Sdk;

// The words of a pipeline: its parameters, its sheets and its steps.
public sealed partial class Campaign
{
    private readonly Dictionary<string, Activity> _byName = new(StringComparer.Ordinal);
    private int _indexed;

    /// <summary>The command line that the parameters are read from; by default that of this process.</summary>
    public IReadOnlyList<string> Arguments
    {
        get => Launch.Arguments;
        init => Launch = Launch with { Arguments = value };
    }

    /// <summary>What the command that started this program was told.</summary>
    internal LaunchRequest Launch { get; set; } = LaunchRequest.OfProcess;

    /// <summary>See <see cref="FrozenCampaign.StepsAreLabels"/>.</summary>
    internal bool StepsAreLabels { get; init; }

    /// <summary>The parameters that were declared; null for none.</summary>
    internal ParameterSet? Parameters { get; private set; }

    /// <summary>The warnings about its sheets.</summary>
    internal List<string> Warnings { get; } = [];

    /// <summary>The full paths of its sheets.</summary>
    internal List<string> Sheets { get; } = [];

    /// <summary>The folders of its Snakemake and CWL projects, by their full paths.</summary>
    internal Dictionary<string, ProjectFolder> Projects { get; } = [];

    internal TypedTexts Typed { get; } = new();

    /// <summary>The campaign itself, or the one that this body belongs to.</summary>
    internal Campaign Root => Parent?.Root ?? this;

    /// <summary>Declares a parameter that the user must give, as <c>--NAME VALUE</c> or with <c>--params</c>.</summary>
    /// <remarks>
    /// '-' and '_' in a name are the same, and an enumeration's <c>VerySensitive</c> can be written
    /// <c>very-sensitive</c>. A key of the parameter file that is no parameter gets a warning unless it starts with
    /// <c>x-</c>, and is an error if it looks like a misspelling of a parameter that has no value. Values that look
    /// like secrets are recorded as <c>***</c>, but stay in any script that they are put into.
    /// </remarks>
    /// <typeparam name="T">
    /// A string, Boolean, number, enumeration, <see cref="TimeSpan"/> or <see cref="UserFile"/>, or an array of those.
    /// </typeparam>
    /// <param name="name">Its name: letters, digits, '-' and '_', with a '.' after each section.</param>
    /// <param name="description">What <c>--help</c> says about it.</param>
    /// <returns>Its value. If that is missing or wrong, a stand-in; dispatch then reports all such problems.</returns>
    public T Parameter<T>(string name, string description) =>
        (T)Declare(new ParameterDraft(name, description, typeof(T), IsRequired: true, null))!;

    /// <summary>Declares a parameter with a default.</summary>
    /// <typeparam name="T">As for a parameter without one.</typeparam>
    /// <param name="name">Its name: letters, digits, '-' and '_', with a '.' after each section.</param>
    /// <param name="description">What <c>--help</c> says about it.</param>
    /// <param name="defaultValue">Its value unless the user gives another; it may be null.</param>
    public T Parameter<T>(string name, string description, T defaultValue) =>
        (T)Declare(new ParameterDraft(name, description, typeof(T), IsRequired: false, defaultValue))!;

    /// <summary>Reads a sample sheet: a CSV or TSV file whose first row names the columns, or Illumina's.</summary>
    /// <remarks>
    /// It is UTF-8 or has a byte order mark, and the delimiter is taken from the header or from Excel's
    /// <c>sep=</c> line. Columns without a name, and a one-cell title above the header, are skipped. A line that starts
    /// with '#' is a comment if a blank or a second '#' follows, or if it has too few cells, so <c>#SampleID</c> can be
    /// a header. Put the first value of a sample in double quotes if it starts with "# ". A row that looks like units
    /// or totals gets a warning, and still counts. R's <c>write.table</c> leaves the row names out of the header, so
    /// call it with <c>row.names = FALSE</c>.
    /// </remarks>
    /// <param name="path">Its path; a relative one starts at the folder of the campaign file.</param>
    /// <exception cref="SwarmException">It cannot be read or is malformed; the message names the line.</exception>
    public SampleSheet ReadSheet(string path) => ReadSheet(path, null);

    /// <summary>Reads one section of an Illumina sample sheet.</summary>
    /// <remarks>
    /// The samples are in <c>[Data]</c> in version 1, and in <c>[BCLConvert_Data]</c> or the only application's data
    /// section in version 2. A section of keys and values is one row with a column for each key, as in
    /// <c>ReadSheet(path, "Header")[0]["RunName"]</c>.
    /// </remarks>
    /// <param name="path">Its path; a relative one starts at the folder of the campaign file.</param>
    /// <param name="section">A name such as <c>Cloud_Data</c>; null for the section of the samples.</param>
    /// <exception cref="SwarmException">It cannot be read, is malformed or lacks the section.</exception>
    public SampleSheet ReadSheet(string path, string? section)
    {
        Root.Parameters?.RequireValid(unless: path.Length > 0);
        string full = CampaignFolder.Of(File).Resolve(path);
        SampleSheet sheet = SheetReader.Read(full, path, section);
        Root.Sheets.Add(full);
        Root.Typed.Add(sheet.SelectMany(row => row.Cells));
        Root.Warnings.AddRange(SheetChecks.WarningsFor(sheet).Concat(SheetChecks.WarningsForPlace(path, full)));
        return sheet;
    }

    /// <summary>Reads the user's sample sheet, which is usually the value of a parameter.</summary>
    /// <exception cref="SwarmException">It cannot be read or is malformed; the message names the line.</exception>
    public SampleSheet ReadSheet(UserFile file) => ReadSheet(file, null);

    /// <summary>Reads one section of the user's Illumina sample sheet, such as <c>Cloud_Data</c>.</summary>
    /// <exception cref="SwarmException">It cannot be read, is malformed or lacks the section.</exception>
    public SampleSheet ReadSheet(UserFile file, string? section) => file.IsReference
        ? throw new SwarmException(
            ErrorCode.CampaignInvalid,
            $"The sample sheet '{Printable.Of(DataRef.Redact(file.Path))}' is not a file of this machine. Fetch it, "
            + "and give its path.")
        : ReadSheet(file.Path, section);

    /// <summary>Begins an activity of a step, as in <c>campaign.Step("align", sample).Bash($"…")</c>.</summary>
    /// <param name="step">The step's name.</param>
    /// <param name="keys">What tells its activities apart. The activity is named <c>STEP-KEY-KEY</c>.</param>
    public StepBuilder Step(string step, params object[] keys)
    {
        // A block adds the key of its item by itself.
        IEnumerable<string> texts = keys.Select(key => string.Create(CultureInfo.InvariantCulture, $"{key}"))
            .Where(key => !Placeholders.Any.IsMatch(key));
        return new StepBuilder(this, step, [.. texts]);
    }

    /// <summary>The activity of a name in this body or around it; null if there is none.</summary>
    internal Activity? Find(string name)
    {
        for (; _indexed < _activities.Count; _indexed++)
        {
            _byName.TryAdd(_activities[_indexed].Name, _activities[_indexed]);
        }

        return _byName.GetValueOrDefault(name) ?? Parent?.Find(name);
    }

    private object? Declare(ParameterDraft parameter)
    {
        object? value = (Root.Parameters ??= new ParameterSet(Root.Name, Root.Launch)).Add(parameter);
        if (!ReferenceEquals(value, parameter.Default))
        {
            Root.Typed.Add((value as object?[] ?? [value]).OfType<string>());
        }

        return value;
    }
}
