namespace Swarm.Sdk.Authoring;

/// <summary>
/// The parameters of a campaign with their values. Problems are collected while the program declares them, so that the
/// user gets all of them, or the whole help, at once.
/// </summary>
internal sealed class ParameterSet
{
    private const int MaxNameLength = 64;
    private const int MaxNamedKeys = 5;

    private readonly string _campaign;
    private readonly LaunchRequest _launch;
    private readonly ParameterArguments _arguments;
    private readonly OrderedDictionary<string, (ParameterDraft Draft, object? Value)> _declared = [];
    private readonly List<CampaignProblem> _problems = [];
    private readonly List<string> _absent = [];

    internal ParameterSet(string campaign, LaunchRequest launch)
    {
        (_campaign, _launch, _arguments) = (campaign, launch, new ParameterArguments(launch.Arguments));

        // A stand-in can make the program fail before it dispatches.
        UnhandledExceptionReporter.BeforeReport = () => RequireValid();
    }

    /// <summary>The values for the record, without secrets.</summary>
    internal Dictionary<string, string> Recorded => _declared.Values.ToDictionary(
        one => one.Draft.Name, one => ExportRedactor.Metadata(one.Draft.Name, ParameterTypes.TextOf(one.Value)));

    /// <summary>The parameters with a secret that is too long to occur in other text by chance.</summary>
    internal IEnumerable<(string Name, string Value)> Secrets =>
        from one in _declared.Values
        let text = one.Value as string ?? ""
        where text.Length >= ExportRedactor.MinSecretLength && ExportRedactor.IsSecret(one.Draft.Name, text)
        select (one.Draft.Name, text);

    /// <summary>The files among the values. A folder may be meant for outputs.</summary>
    internal IEnumerable<string> Files => _declared.Values.SelectMany(one => one.Value as object?[] ?? [one.Value])
        .OfType<UserFile>().Select(file => file.Path).Where(File.Exists);

    /// <summary>One warning about the keys in the files of parameters that the campaign does not use.</summary>
    internal IEnumerable<string> Warnings => UnusedKeys.Except(_launch.Pipeline.SharedKeys).ToArray() is [_, ..] keys
        ? [$"--params has keys that are no parameters, and are ignored: {ListOf(keys)}"] : [];

    private IEnumerable<string> UnusedKeys => _launch.Pipeline.Values.Keys
        .Where(key => !ParameterDraft.IsExtension(key) && !_declared.ContainsKey(ParameterDraft.KeyOf(key)));

    /// <summary>Declares a parameter, and returns its value or a stand-in.</summary>
    /// <exception cref="CampaignInvalidException">The declaration is wrong.</exception>
    internal object? Add(ParameterDraft parameter)
    {
        ParameterTypes.Kind kind = Check(parameter);
        string key = ParameterDraft.KeyOf(parameter.Name);
        int before = _problems.Count;
        List<string?> texts = _arguments.Take(parameter);
        if (texts.Count == 0)
        {
            RefuseCommandOption(parameter);
            if (_launch.Pipeline.Values.FirstOrDefault(one => ParameterDraft.KeyOf(one.Key) == key).Value
                is not { } inFile)
            {
                // A null in the file cannot mean "none" unless that is the default.
                if (parameter.Default is not null && _launch.Pipeline.Unusable.GetValueOrDefault(key) is { } isNull)
                {
                    _problems.Add(isNull);
                }

                _absent.Add(parameter.Name);
                CheckAbsent(parameter, isRefused: _problems.Count > before);
                return Declare(parameter, parameter.Default, before);
            }

            if (_launch.Pipeline.Unusable.TryGetValue(key, out CampaignProblem? problem))
            {
                _problems.Add(problem);
                return Declare(parameter, null, before);
            }

            texts.AddRange(inFile);
        }

        if (!parameter.Type.IsArray && texts.Distinct().Count() != 1)
        {
            Refuse(parameter, $"has {texts.Count} values", "give it one");
            return Declare(parameter, null, before);
        }

        object?[] values = [.. texts.Select(text => Read(parameter, kind, text))];
        return Declare(parameter, parameter.Type.IsArray ? ArrayOf(parameter, values) : values[0], before);
    }

    /// <summary>Prints the help and exits if the user asks for it, and otherwise reports the problems so far.</summary>
    /// <param name="unless">Whether the caller can go on without that.</param>
    /// <exception cref="CampaignInvalidException">A value is missing or wrong.</exception>
    internal void RequireValid(bool unless = false)
    {
        if (!unless && (_arguments.AsksForHelp || _problems.Count + _launch.Pipeline.Problems.Count > 0))
        {
            // Later declarations may still take the arguments that are unknown now.
            Require(Unknown().Where(one => one.IsNear).Select(one => one.Problem));
        }
    }

    /// <summary>The same once all parameters are declared, when no argument may be left.</summary>
    /// <exception cref="CampaignInvalidException">A value is missing, wrong or unknown.</exception>
    internal void RequireComplete() => Require(Unknown().Select(one => one.Problem));

    private static string ListOf(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MaxNamedKeys).Select(name => $"'{Printable.Of(name, 60)}'"))
        + (names.Count > MaxNamedKeys ? $" and {names.Count - MaxNamedKeys} more" : "");

    private static bool IsInSection(string key, string name) =>
        ParameterDraft.KeyOf(key).StartsWith($"{ParameterDraft.KeyOf(name)}.", StringComparison.Ordinal);

    private static Array ArrayOf(ParameterDraft parameter, object?[] values)
    {
        Array array = Array.CreateInstance(parameter.ItemType, values.Length);
        for (int i = 0; i < values.Length; i++)
        {
            array.SetValue(values[i], i);
        }

        return array;
    }

    private void Require(IEnumerable<CampaignProblem> unknown)
    {
        if (_arguments.AsksForHelp)
        {
            Console.Out.Write(ParameterHelp.Of(_campaign, [.. _declared.Values.Select(one => one.Draft)]));
            Environment.Exit(ExitCode.Done);
        }

        // If the file of parameters cannot be read, the values in it are not missing.
        CampaignProblem[] all = _launch.Pipeline.Problems.Count > 0
            ? [.. _launch.Pipeline.Problems] : [.. unknown, .. _problems];
        if (all.Length > 0)
        {
            throw new CampaignInvalidException(all);
        }
    }

    private ParameterTypes.Kind Check(ParameterDraft parameter)
    {
        ParameterTypes.Kind? kind = ParameterTypes.Of(parameter.ItemType);
        if (kind is null)
        {
            throw Mistake(
                $"has the type {parameter.Type.Name}",
                "use string, bool, int, long, double, an enum, TimeSpan or UserFile, or an array of one of them");
        }

        if (!parameter.Name.ToLowerInvariant().Split('.').All(part => Names.IsToken(part, MaxNameLength))
            || parameter.Name == "help")
        {
            throw Mistake("has no valid name", "use letters, digits, '-', '_', a '.' after a section, and not 'help'");
        }

        return _declared.ContainsKey(ParameterDraft.KeyOf(parameter.Name))
            ? throw Mistake("is declared twice", "declare it once, and keep its value in a variable") : kind;

        CampaignInvalidException Mistake(string what, string remedy) =>
            new([new CampaignProblem(null, $"the parameter '{Printable.Of(parameter.Name, 60)}' {what}", remedy)]);
    }

    // The command has taken the value, which the user may have meant for the parameter.
    private void RefuseCommandOption(ParameterDraft parameter)
    {
        string option = $"--{parameter.Name}";
        if (_launch.CommandOptions.Contains(option))
        {
            Refuse(
                parameter,
                "is also an option of the swarm command",
                $"write '-- {option} VALUE' at the end for the parameter, or put the command's option before the file");
        }
    }

    private void CheckAbsent(ParameterDraft parameter, bool isRefused)
    {
        string remedy = $"give it with --{parameter.Name}";
        if (parameter.IsRequired && !isRefused)
        {
            Refuse(parameter, $"is missing ({parameter.Description.TrimEnd('.')})", remedy);
        }
        else if (parameter.Default is UserFile { Exists: false } file)
        {
            Refuse(parameter, $"is '{Printable.Of(file.Path, 300)}' by default, which does not exist", remedy);
        }
    }

    private object? Read(ParameterDraft parameter, ParameterTypes.Kind kind, string? text)
    {
        object? value = text is null ? null : kind.Read(text);
        if (value is null)
        {
            string shown = text is null ? "has no value"
                : $"is '{Printable.Of(ExportRedactor.Metadata(parameter.Name, text), 100)}'";
            string how = text is null ? $", as --{parameter.Name}=VALUE if it starts with '-'" : "";
            Refuse(parameter, shown, $"give it {kind.Expected}{how}");
        }
        else if (value is UserFile { Exists: false } file)
        {
            Refuse(
                parameter,
                $"is '{Printable.Of(file.Path, 300)}', which does not exist",
                "a relative path starts at the current folder");
        }

        return value;
    }

    private object? Declare(ParameterDraft parameter, object? value, int problemsBefore)
    {
        _declared.Add(ParameterDraft.KeyOf(parameter.Name), (parameter, value));
        if (_problems.Count == problemsBefore)
        {
            return value;
        }

        return parameter.Type switch
        {
            { IsArray: true } => ArrayOf(parameter, []),
            { IsValueType: true } => parameter.Default ?? Activator.CreateInstance(parameter.ItemType),
            _ when parameter.Type == typeof(UserFile) => new UserFile("missing") { Parameter = this },
            _ => parameter.Default ?? "",
        };
    }

    private IEnumerable<(CampaignProblem Problem, bool IsNear)> Unknown()
    {
        string[] known = [.. _declared.Values.Select(one => one.Draft.Name)];
        string[] unused = [.. _arguments.Unused];
        string[] names = [.. unused.Select(ParameterArguments.NameIn).OfType<string>()];
        foreach (string name in names.Distinct().Where(name => !_declared.ContainsKey(ParameterDraft.KeyOf(name))))
        {
            string? meant = EditDistance.Nearest(name, known);
            string remedy =
                meant is null ? $"the parameters are {string.Join(", ", known)}" : $"did you mean '{meant}'?";
            yield return (new(null, $"there is no parameter '{Printable.Of(name, 60)}'", remedy), meant is not null);
        }

        // Any key of the file may have been meant for any parameter that has got no value.
        string[] keys = [.. UnusedKeys.Except(names).Except(_launch.Pipeline.SharedKeys)];
        if (keys.Length > 0 && _absent.Count > 0)
        {
            string? meant = keys.Select(key => EditDistance.Nearest(key, _absent)).FirstOrDefault(one => one != null);
            string what = $"there is no parameter {ListOf(keys)}, and --params gives no value to {ListOf(_absent)}";
            string remedy = (meant is null ? "correct the file." : $"did you mean '{meant}'?")
                + " If other programs read the file too, pass it with --shared-params";
            yield return (new(null, what, remedy), meant is not null);
        }

        foreach (string name in _absent.Where(name => UnusedKeys.Any(key => IsInSection(key, name))))
        {
            yield return (new(null, $"the parameter '{name}' is a section in --params", "give it a value"), true);
        }

        if (names.Length == 0 && unused is [{ } word, ..])
        {
            string what = $"the argument '{Printable.Of(ExportRedactor.Text(word), 60)}' belongs to no parameter";
            yield return (new(null, what, "write --NAME VALUE, and quote a value that has spaces"), false);
        }
    }

    private void Refuse(ParameterDraft parameter, string what, string remedy) =>
        _problems.Add(new CampaignProblem(null, $"the parameter '{parameter.Name}' {what}", remedy));
}
