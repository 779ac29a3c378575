namespace Swarm.Sdk.Authoring;

/// <summary>Converts a draft to an <see cref="ActivitySpec"/> and collects its validation problems.</summary>
internal sealed class ActivityFreezer(Activity activity, List<CampaignProblem> problems)
{
    private readonly ActivityDraft _draft = activity.Draft;

    /// <summary>Builds the spec, omitting invalid values.</summary>
    internal ActivitySpec Freeze()
    {
        IReadOnlyList<string> arguments = PythonStep.ArgumentsOf(_draft);
        if (_draft.UnencodableValue is { } unencodable)
        {
            AddProblem(
                $"the value '{Printable.Of(unencodable, 60)}' of an element has a line break or a tab in it",
                "write such values into files, and give the names of the files");
        }
        else if (_draft.HasGrid && ElementGrid.ProblemOf(_draft.Options[ElementGrid.Option]) is var (what, remedy))
        {
            AddProblem(what, remedy);
        }
        else if (_draft.Plugin == "map" && _draft.Options.GetValueOrDefault("count") is "0" or ['-', ..])
        {
            AddProblem("it has no elements", "give .ForEach(count) a count of at least 1");
        }

        DataRef[] optional =
            [.. OutputFolder.Resolve(_draft.OptionalOutputs, _draft).Select(Reference).OfType<DataRef>()];
        ActivitySpec written = new()
        {
            Name = _draft.Name,
            Plugin = _draft.Plugin,
            Arguments = arguments,
            Options = EnvironmentDraft.OptionsOf(_draft),
            Environment = _draft.Environment,
            Inputs = [.. EnvironmentDraft.InputsOf(_draft).Select(InputOf).OfType<ActivityInput>().Distinct()],
            Outputs = Outputs(optional),
            After = After(),
            WorkingDirectory = Folder(_draft.WorkingDirectory),
            OutputDirectory = Folder(_draft.OutputDirectory),
            Placement = Read(() => Placement.ParseForActivity(_draft.Place), "name an agent or a tag")
                ?? Placement.Anywhere,
            Resources = Needs(),
            Retries = _draft.Retries,
            TimeLimit = _draft.TimeLimit,
            Lease = _draft.Lease,
            WaitLimit = _draft.WaitLimit,
            ExpectedTime = _draft.ExpectedTime,
            IsRepeatable = _draft.IsRepeatable && !CampaignFreezer.IsFresh,
            IsIntermediate = _draft.IsIntermediate,
            Copies = Copies(),
            Priority = _draft.Priority,
            StaysAtSite = _draft.StaysAtSite,
            ReleasesOutputs = _draft.ReleasesOutputs,
            Limits = _draft.Limits,
            RetryPolicy = _draft.RetryPolicy,
            Checkpoint = _draft.Checkpoint is { } saved
                ? saved with { Paths = [.. saved.Paths.Select(NormalizePath).Distinct()] } : null,
            OptionalOutputs = optional,
            OutputPatterns =
                [.. OutputFolder.PatternsOf(_draft).Select(one => one with { Glob = NormalizePath(one.Glob) })],
            StandardInput = StandardInput(),
            StandardOutput = _draft.StandardOutput is { } output ? NormalizePath(output) : null,
            StandardError = _draft.StandardError is { } error ? NormalizePath(error) : null,
            FailurePatterns = _draft.FailurePatterns,
            Hook = _draft.Hook,
            NeedsApproval = _draft.NeedsApproval,
            StartsOnce = _draft.StartsOnce,
            RunsEachTime = _draft.RunsEachTime,
            Instrument = _draft.Instrument,
            Service = _draft.Service?.Use,
            Pause = _draft.Pause,
            Step = _draft.Step,
        };

        if (written.Instrument is { } use && written.Placement == Placement.Anywhere && InstrumentUse.IsName(use.Name))
        {
            written = written with { Placement = Placement.Parse($"tag:{use.Tag}") };
        }

        written = _draft.Automatic == AutomaticLimits.None ? written : written with { Automatic = Automatic(written) };

        // A project's files are results also if another step reads them.
        IReadOnlyList<SavedDraft> places =
            _draft is { Project: not null, IsIntermediate: false } && activity.Campaign.Parent is null
            && _draft.Saved.All(place => place.Output is not null)
                ? [.. _draft.Saved, new SavedDraft(null, _draft.Name)] : _draft.Saved;
        if (places.Count > 0)
        {
            written = Read(() => SavedDraft.ApplyTo(written, places), "correct the reference") ?? written;
        }

        foreach ((string what, string remedy) in _draft.Problems.Concat(StrayFiles.In(written)))
        {
            AddProblem(what, remedy);
        }

        written = _draft.Metadata?.ApplyTo(written, AddProblem) ?? written;
        if (_draft.IsWebhook && WebhookAddress.ProblemOf(arguments[0]) is { } problem)
        {
            AddProblem(problem, "");
        }

        written = OptionalMentions.Resolve(TriggerMentions.Resolve(written));
        return activity.Campaign.Parent is null
            ? OutputMentions.Resolve(written, activity.Campaign, AddProblem)
            : ItemMentions.Resolve(written, activity.Campaign, AddProblem);
    }

    // Those of the wanted limits that can be automatic. If none can, the model's check says why.
    private AutomaticLimits Automatic(ActivitySpec spec)
    {
        AutomaticLimits possible = IfPossible(AutomaticLimits.Memory) | IfPossible(AutomaticLimits.Time);
        return possible != AutomaticLimits.None || _draft.IsAutomaticOptional ? possible : _draft.Automatic;

        AutomaticLimits IfPossible(AutomaticLimits one) =>
            RequestSizer.FindObstacle(spec with { Automatic = one }) is null ? _draft.Automatic & one : default;
    }

    // "./state/" means "state". Any other fault of a path is reported by the model's check.
    private static string NormalizePath(string path) =>
        path.StartsWith("./", StringComparison.Ordinal) ? NormalizePath(path[2..]) : path.TrimEnd('/');

    private List<DataRef> Outputs(DataRef[] optional)
    {
        List<DataRef> outputs = [.. OutputFolder.RequiredOf(_draft).Select(Reference).OfType<DataRef>(), .. optional];
        foreach (string? stream in (ReadOnlySpan<string?>)[_draft.StandardOutput, _draft.StandardError])
        {
            if (stream is not null && NormalizePath(stream) is var path && RefPath.IsPlain(path))
            {
                DataRef file = _draft.OutputDirectory is null
                    ? new DataRef.Relative(path) : new DataRef.Folder(NamedFolder.WorkingDir, path);
                if (!outputs.Contains(file))
                {
                    outputs.Add(file);
                }
            }
        }

        return outputs;
    }

    private string? StandardInput()
    {
        // A reference that cannot be read is reported with the inputs.
        string? name = _draft.StandardInput is { } input && Campaign.Read(input) is { } reference
            ? input.Name ?? ActivityInput.Of(reference).Name : null;
        if (name is "")
        {
            AddProblem(
                "its standard input is a whole output", "name one file, as in .Stdin(other.Output[\"reads.fq\"])");
            return null;
        }

        return name;
    }

    // The model's 0 stands for the swarm's setting, which Copies(0) would not be understood as.
    private int Copies()
    {
        if (_draft.Copies == 0)
        {
            AddProblem("it keeps 0 copies", $"use 1 to {ActivitySpec.MaxCopies}, or mark it Intermediate");
        }

        return _draft.Copies ?? 0;
    }

    private Resources Needs()
    {
        Resources plain = Read(_draft.Needs.WithoutMemory, "write cores as a number") ?? Resources.OneCore;
        return Read(() => _draft.Needs.WithMemory(plain), "write it with a unit, such as \"2 GiB\"") ?? plain;
    }

    private ActivityInput? InputOf(InputDraft input) => Named(input) is { } named
        ? named with
        {
            IsReadOnly = input.Input.IsReadOnly,
            IsWritable = input.Input.IsWritable,
            IsIfCompleted = input.Input.IsIfCompleted,
        }
        : null;

    private ActivityInput? Named(InputDraft input) => Reference(input.Input.Reference) switch
    {
        null => null,
        { } reference when input.Input.Name is { } name => new ActivityInput(reference, name, input.IsScript),
        { } reference when input.IsScript => new ActivityInput(reference, reference.BaseName, Executable: true),
        { } reference => ActivityInput.Of(reference),
    };

    private List<string> After()
    {
        foreach (Activity foreign in _draft.After.Where(other => !IsVisible(other)))
        {
            AddProblem(
                $"it comes after '{Printable.Of(foreign.Name, 60)}', an activity of another campaign",
                "an activity can only wait for others of its own campaign");
        }

        return [.. _draft.After.Where(IsVisible).Select(other => other.Name).Distinct()];
    }

    private bool IsVisible(Activity other) =>
        other.Campaign == activity.Campaign || activity.Campaign.Scopes.Contains(other.Campaign);

    private DataRef? Folder(string? text) => text is null ? null : Reference(text);

    private DataRef? Reference(string text) => Read(() => DataRef.Parse(text ?? ""), "correct the reference");

    private T? Read<T>(Func<T> read, string remedy)
        where T : class
    {
        try
        {
            return read();
        }
        catch (FormatException bad)
        {
            // The text after a colon or semicolon is already a remedy.
            bool hasRemedy = bad.Message.Contains(": ") || bad.Message.Contains("; ");
            AddProblem(bad.Message, hasRemedy ? "" : remedy);
            return null;
        }
    }

    private void AddProblem(string what, string remedy) => problems.Add(new CampaignProblem(_draft.Name, what, remedy));
}
