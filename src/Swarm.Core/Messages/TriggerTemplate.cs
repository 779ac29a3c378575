using System.Globalization;

namespace Swarm.Core.Messages;

/// <summary>
/// Derives a firing's campaign from the signed template. It sets the id and metadata and replaces the placeholder
/// inputs by references into the trigger's folder; commands and all else stay as the owner signed them.
/// </summary>
/// <remarks>Replay depends on it: a change to its results is a new replicated rule.</remarks>
public static class TriggerTemplate
{
    /// <summary>The most inputs that one firing may add to its campaign.</summary>
    public const int MaxInputs = 100_000;

    /// <summary>Why a campaign cannot be the template of a trigger; null if it can.</summary>
    public static string? Validate(CampaignGraph template, TriggerTerms terms)
    {
        ActivityInput[] inputs = [.. TriggerInputs.In(template)];
        return template.Settings.ResumeFrom is not null ? "a template cannot resume a campaign: remove .Resume()"
            : terms.Folder is null
                ? inputs.Length == 0 ? null : "the campaign reads Trigger.File or Trigger.Files, so it needs --watch"
            : inputs.Length == 0 && template.Program < 0
                ? "no activity reads the new files: add .Reads(Trigger.File) or .Reads(Trigger.Files) to one"
            : inputs.Any(input => input.Executable)
                ? "the campaign runs a new file as its script, but a trigger's files are only data"
            : terms.BatchSize > 1 && inputs.Any(input => input.Ref == TriggerInputs.One)
                ? "the campaign reads Trigger.File, but a batch has several files: read Trigger.Files"
            : terms.MaxPaths > 1 && inputs.Any(input => input.Ref == TriggerInputs.One)
                ? "the campaign reads Trigger.File, but with --stem a set has several files: read Trigger.Files"
            : (long)inputs.Length * terms.MaxPaths > MaxInputs
                ? $"{inputs.Length} activities read {terms.MaxPaths} files each, and a firing may add {MaxInputs} "
                    + "inputs: use a smaller batch"
            : null;
    }

    /// <summary>The reference to a file below a trigger's folder; null if no reference can name that path.</summary>
    public static DataRef.At? ReferenceTo(DataRef.At folder, string path)
    {
        DataRef.At file = folder with { Path = RefPath.Join(folder.Path, path) };
        return RefPath.IsPlain(path) && RefPath.IsPlain(file.Path) && !TriggerInputs.LooksLikeItem(path)
            && !file.Path.Contains("#sha256=", StringComparison.Ordinal) ? file : null;
    }

    /// <summary>The campaign of a firing. The terms and the template must be valid.</summary>
    /// <exception cref="FormatException">The firing's files do not fit the terms.</exception>
    /// <exception cref="CampaignInvalidException">A file's name collides with another input.</exception>
    public static CampaignGraph Instantiate(CampaignGraph template, TriggerFiring firing)
    {
        TriggerTerms terms = firing.Trigger.Terms;
        if (firing.Files.Count > terms.MaxPaths || (terms.Folder is not null && firing.Files.Count == 0))
        {
            throw new FormatException($"a firing has {firing.Files.Count} files, and its batch {terms.MaxPaths}");
        }

        ActivityInput[] files =
            [.. firing.Files.Select(file => new ActivityInput(ReferenceTo(terms.Folder!, file), file.Path))];
        return CampaignGraph.Create(
            firing.Campaign,
            template.Name,
            [.. template.Activities.Select(activity => TriggerInputs.Fill(activity, files))],
            template.Files,
            template.Settings with { Metadata = MetadataOf(template, firing) });
    }

    private static DataRef ReferenceTo(DataRef.At folder, TriggerFile file) =>
        ReferenceTo(folder, file.Path) is { } reference
            ? reference with { Digest = file.Version }
            : throw new FormatException($"'{Printable.Of(file.Path)}' is not a path in the trigger's folder");

    private static SortedDictionary<string, string> MetadataOf(CampaignGraph template, TriggerFiring firing)
    {
        SortedDictionary<string, string> metadata =
            new(template.Settings.Metadata.ToDictionary(), StringComparer.Ordinal)
            {
                [TriggerInputs.NameKey] = firing.Trigger.Terms.Name,
            };
        if (firing.Files is [var only])
        {
            metadata[TriggerInputs.FileKey] = only.Path;
        }
        else if (firing.Files.Count == 0)
        {
            metadata[TriggerInputs.TimeKey] = (firing.DueMicros / 1_000_000).ToString(CultureInfo.InvariantCulture);
        }

        return metadata;
    }
}
