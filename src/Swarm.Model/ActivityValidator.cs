namespace Swarm.Model;

/// <summary>Validates one activity and infers its placement from its outputs.</summary>
internal sealed class ActivityValidator(ActivitySpec activity, ProblemList problems)
{
    private const int MaxArgumentBytes = 128 * 1024 - 1;
    private const int MaxArgumentsBytes = 1024 * 1024;
    private const int MaxRetries = 1000;

    private static readonly string[] s_writableSchemes = ["sftp", "rsync", "globus", "s3"];

    /// <summary>Validates the activity and returns it with its placement resolved.</summary>
    internal ActivitySpec Run()
    {
        CheckName();
        CheckArguments();
        CheckNumbers();
        CheckInputs();
        CheckOutputs();
        CheckFolder(activity.WorkingDirectory, NamedFolder.WorkingDir, "working directory");
        CheckFolder(activity.OutputDirectory, NamedFolder.OutputDir, "output directory");
        new RunControlValidator(activity, problems).Run();
        ResultValidator.Check(activity, problems);
        SurvivorValidator.Run(activity, problems);
        return InferPlacement();
    }

    /// <summary>Whether an output can go to a URL.</summary>
    internal static bool CanWrite(DataRef.Uri url) => url.IsMarked || s_writableSchemes.Contains(url.Scheme);

    private void CheckName()
    {
        if (Names.ProblemOf(activity.Name) is { } problem)
        {
            Add($"its name {problem}", "give it a short name in plain characters");
        }

        if (!Names.IsToken(activity.Plugin, AgentId.MaxLength))
        {
            Add($"'{Printable.Of(activity.Plugin)}' is not a valid plugin name",
                "'swarm plugin list' shows the installed plugins");
        }
    }

    private void CheckArguments()
    {
        long total = 0;
        foreach (string argument in activity.Arguments)
        {
            int bytes = System.Text.Encoding.UTF8.GetByteCount(argument);
            total += bytes;
            if (bytes > MaxArgumentBytes)
            {
                Add(
                    $"an argument has {bytes} bytes; {MaxArgumentBytes} are allowed",
                    "put it in a file and .Reads(...) that");
            }

            if (argument.Contains('\0'))
            {
                Add("an argument contains a NUL character", "remove it");
            }
        }

        if (total > MaxArgumentsBytes)
        {
            Add(
                $"its arguments have {total} bytes; {MaxArgumentsBytes} are allowed",
                "put them in a file and .Reads(...) that");
        }

        foreach ((string key, string value) in activity.Environment)
        {
            if (key.Length == 0 || key.Contains('=') || key.Contains('\0') || value.Contains('\0'))
            {
                Add($"'{Printable.Of(key)}' is not a valid environment variable", "use a name without '=' and NUL");
            }
        }
    }

    private void CheckNumbers()
    {
        Resources needs = activity.Resources;
        if (needs.MilliCores < (activity.Service is null ? 1 : 0) || needs.MemoryBytes < 0 || needs.Gpus < 0)
        {
            Add(
                $"it needs {needs.Cores} cores, {needs.MemoryBytes} bytes and {needs.Gpus} GPUs",
                "use positive amounts, and omit the resources it does not need");
        }

        if (activity.Retries is < 0 or > MaxRetries)
        {
            Add($"it is retried {activity.Retries} times", $"use 0 to {MaxRetries}");
        }

        if (activity.Copies is < 0 or > ActivitySpec.MaxCopies)
        {
            Add($"it keeps {activity.Copies} copies", $"use 1 to {ActivitySpec.MaxCopies}");
        }

        if (activity is { Copies: > 1, IsIntermediate: true })
        {
            Add("it keeps copies of intermediate outputs, which are deleted", "remove Copies or Intermediate");
        }

        if (activity.TimeLimit is { } limit && limit <= TimeSpan.Zero)
        {
            Add($"its time limit is {limit}", "use a positive time limit");
        }

        if (activity.ExpectedTime is { } expected && expected < TimeSpan.Zero)
        {
            Add($"its expected time is {expected}", "use a time that is not negative");
        }
    }

    private void CheckInputs()
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach (ActivityInput input in activity.Inputs)
        {
            bool whole = input.Ref is DataRef.Output { Path.Length: 0 };
            if (input.Ref is DataRef.Folder folder && folder.Path.Length == 0)
            {
                Add($"it reads '{folder}', a whole folder", "name a file or folder in it");
            }
            else if (input.Name.Length == 0 && !whole)
            {
                Add($"its input '{Printable.Of(input.Ref.Redacted)}' has no name", "name a file or folder");
            }
            else if (input.Name.Length > 0 && !names.Add(input.Name))
            {
                Add($"two inputs are named '{Printable.Of(input.Name)}'", "give one another name with .As(\"name\")");
            }

            CheckPlace(input.Ref, "reads");
            CheckInputName(input.Name);
        }
    }

    private void CheckPlace(DataRef reference, string verb)
    {
        if (reference is DataRef.At at && at.Place.WithoutSite == Placement.Anywhere)
        {
            Add($"it {verb} '{Printable.Of(at.ToString())}', which names no agent",
                at.Place.Site is null ? "write AGENT://path" : $"write {at.Place}/AGENT://path");
        }
    }

    private void CheckInputName(string name)
    {
        try
        {
            if (RefPath.Normalize(name, name) != name)
            {
                Add($"'{Printable.Of(name)}' is not a plain relative path",
                    "write it without '.', '..' and doubled '/'");
            }
        }
        catch (FormatException bad)
        {
            Add(bad.Message, "use a path below the working directory");
        }
    }

    private void CheckOutputs()
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach (DataRef output in activity.Outputs)
        {
            CheckPlace(output, "writes");
            if (output is DataRef.Output || (output is DataRef.Uri uri && !CanWrite(uri)))
            {
                Add(
                    $"it writes '{Printable.Of(output.Redacted)}'",
                    "write to a folder of the agent, to AGENT://path, or to "
                    + $"{string.Join(", ", s_writableSchemes)}://");
            }
            else if (output.Digest is not null)
            {
                Add(
                    $"it writes '{Printable.Of(output.ToString())}', with a digest",
                    "remove '#sha256=…': only inputs can have a digest");
            }
            else if (output is DataRef.At { IsAbsolute: true })
            {
                Add($"it writes '{output}', outside the agent's root", "write AGENT://path without the third '/'");
            }
            else if (output.BaseName.Length == 0)
            {
                Add($"it writes '{output}', a whole folder", "name a file or folder in it");
            }
            else if (!names.Add(output.BaseName))
            {
                Add($"two outputs are named '{output.BaseName}'", "give one another name");
            }
        }
    }

    private void CheckFolder(DataRef? folder, NamedFolder role, string what)
    {
        bool valid = folder switch
        {
            null => true,
            DataRef.Folder named =>
                named.Root < role && (named.Root == NamedFolder.WorkingDir || named.Path.Length > 0),
            DataRef.Relative => role == NamedFolder.OutputDir,
            _ => false,
        };
        if (!valid)
        {
            Add(
                $"its {what} is '{Printable.Of(folder!.ToString())}'",
                role == NamedFolder.WorkingDir ? "use @agentdir/PATH" : "use @agentdir/PATH, @workingdir/PATH or PATH");
        }
    }

    private ActivitySpec InferPlacement()
    {
        foreach (DataRef.At output in activity.Outputs.OfType<DataRef.At>())
        {
            if (activity.Placement == Placement.Anywhere)
            {
                return activity with { Placement = output.Place };
            }

            if ((activity.Placement.Site ?? output.Place.Site) is { } site && (output.Place.Site ?? site) == site
                && (activity.Placement is { Agent: null, Tag: null }
                    || activity.Placement.WithoutSite == output.Place.WithoutSite))
            {
                activity = activity with { Placement = output.Place with { Site = site } };
            }
            else if (activity.Placement != output.Place)
            {
                Add(
                    $"it runs on '{activity.Placement}' but writes at '{output.Place}'",
                    $"let it run there, or publish with a transfer to '{output}'");
            }
        }

        return activity;
    }

    private void Add(string what, string remedy) => problems.Add(activity.Name, what, remedy);
}
