using System.Diagnostics;
using System.IO.Enumeration;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Finds where a call's code uses a path that does not come from a file that is sent.</summary>
internal sealed class FileUse
{
    // A path may be a word of a command or of a connection string.
    private static readonly char[] s_separators = [' ', '\n', '=', ';', ',', '"', '\'', '<', '>', '|'];

    private readonly CodeNode[] _methods;
    private readonly List<(string What, Kind Kind, string[] Literals, bool IsGiven)> _blind = [];

    internal FileUse(CodeReach reach)
    {
        _methods = [.. reach.Reached.Select(one => one.Node).Where(node => node.Member is MethodBase)];
        object[] operands = [.. _methods.SelectMany(node => node.Instructions).Select(one => one.Operand)];
        Kind[] kinds = [.. operands.OfType<MethodBase>().Concat(reach.Functions).Select(KindOf)];
        StartsPrograms = operands.OfType<MemberInfo>().Any(one => one.DeclaringType == typeof(Process));
        StartsOthers = reach.UsesPackage || StartsPrograms;
        Opens = Array.Exists(kinds, kind => kind >= Kind.Append);
        Writes = Array.Exists(kinds, kind => kind is Kind.Write or Kind.Append)
            || operands.OfType<ConstructorInfo>().Any(one => one.DeclaringType == typeof(FileStream))
            || operands.OfType<MethodInfo>().Any(one => one.ReturnType == typeof(StreamWriter)
                || (one.ReturnType == typeof(FileStream) && one.Name != nameof(File.OpenRead)));
        Lists = kinds.Contains(Kind.List);
        ReadsByName = reach.Functions.Any(function => KindOf(function) >= Kind.Read);
        Literals = [.. operands.OfType<string>().Distinct()];
        Patterns = [.. _methods.SelectMany(TextPatterns.In)];
        bool catches = Array.Exists(_methods, node => CatchesAbsence((MethodBase)node.Member!));
        (HashSet<string> read, HashSet<string> appended) = ([], []);
        foreach ((CodeNode node, string label) in reach.Reached)
        {
            bool asks = node.Instructions.Exists(one => one.Operand is MethodInfo { Name: "get_Exists" });
            List<string> texts = [];
            foreach ((int index, (_, object operand)) in node.Instructions.Index())
            {
                Kind kind = operand is MethodBase method ? KindOf(method) : Kind.None;
                (kind switch { Kind.Write => Written, Kind.Append => appended, >= Kind.Read => read, _ => null })
                    ?.UnionWith(texts.Except(read));
                texts = kind != Kind.None ? [] : operand is string text ? [.. texts.TakeLast(3), text] : texts;
                string[] literals = kind >= Kind.Read ? LiteralsOf(node, index) : [];
                if (kind >= Kind.Read && (literals is [_, ..] || !IsSent(node, index, [])))
                {
                    ReadsByName = true;
                    string what = $"{NameOf((MethodBase)operand)} in {CallKey.Describe(label)}";
                    _blind.AddRange(kind == Kind.Read && !catches && !asks ? []
                        : [(what, kind, literals, IsGiven(reach, node, index))]);
                }
            }
        }

        Written.UnionWith(appended.Except(read));
    }

    private enum Kind
    {
        None,
        Source,
        Write,
        Append,
        Read,
        Test,
        List,
    }

    /// <summary>Whether it reads, tests or lists such a path.</summary>
    internal bool ReadsByName { get; }

    /// <summary>Whether it runs a package or a program, which may read any path that it is given.</summary>
    internal bool StartsOthers { get; }

    /// <summary>Whether it starts a program, whose command line may have paths.</summary>
    internal bool StartsPrograms { get; }

    /// <summary>Whether it reads, tests, lists or appends to any path.</summary>
    internal bool Opens { get; }

    /// <summary>Whether it lists any folder.</summary>
    internal bool Lists { get; }

    /// <summary>Whether it writes any file.</summary>
    internal bool Writes { get; }

    internal string[] Literals { get; }

    /// <inheritdoc cref="TextPatterns.In"/>
    internal (string Start, string Pattern)[] Patterns { get; }

    /// <summary>The literals that may name files which it writes itself.</summary>
    internal HashSet<string> Written { get; } = [];

    /// <summary>A text, and its parts that may be paths for a program or a package.</summary>
    internal static string[] WordsOf(string text) => [text, .. text.Split(s_separators)];

    /// <summary>The first use that would go on without a file that it may find here; null for none.</summary>
    /// <param name="staged">The strings of the call whose files are sent.</param>
    internal string? FindBlind(IReadOnlySet<string> staged) => _blind.Find(use =>
        !(use.Literals is [var path, ..] ? staged.Contains(path)
            : use.IsGiven && staged.Any(text => use.Kind != Kind.List || Directory.Exists(text)))
        && MayFindFile(use.Kind, use.Literals)).What;

    // Nothing is computed before it, so its path is an argument or a captured variable of the call.
    private static bool IsGiven(CodeReach reach, CodeNode node, int index) =>
        reach.Functions.Any(function => function.HasSameMetadataDefinitionAs(node.Member!)
            || function.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType == node.Member!.DeclaringType)
        && node.Instructions.Take(index).Select(one => one.Operand).OfType<MethodBase>()
            .All(one => one.IsSpecialName && one.IsDefined(typeof(CompilerGeneratedAttribute)))
        && node.Instructions[index].Code != System.Reflection.Emit.OpCodes.Ldftn;

    private static string NameOf(MethodBase method) =>
        method.IsConstructor ? method.DeclaringType!.Name : $"{method.DeclaringType!.Name}.{method.Name}";

    private static Kind KindOf(MethodBase method) => (method.DeclaringType?.FullName, method.Name) switch
    {
        (_, "get_Path" or "op_Implicit") when method.Module == typeof(Campaign).Module => Kind.Source,
        ("System.IO.Path", nameof(Path.GetTempPath) or nameof(Path.GetTempFileName)) => Kind.Source,
        ("System.IO.Directory", nameof(Directory.CreateTempSubdirectory)) => Kind.Source,
        ("System.AppContext" or "System.AppDomain", "get_BaseDirectory") => Kind.Source,
        ("System.Reflection.Assembly", "get_Location") => Kind.Source,
        ("System.IO.FileSystemInfo" or "System.IO.FileInfo", "get_FullName" or "get_DirectoryName") => Kind.Source,
        ("System.IO.File" or "System.IO.Directory" or "System.IO.Path", nameof(File.Exists)) => Kind.Test,
        ("System.IO.Directory", ['E', 'n', 'u', 'm', ..] or "GetFiles" or "GetDirectories" or "GetFileSystemEntries") =>
            Kind.List,
        ("System.IO.DirectoryInfo", ".ctor") => Kind.List,
        ("System.IO.File", ['R', 'e', 'a', 'd', ..] or "OpenRead" or "OpenText" or "Open" or "Copy") => Kind.Read,
        ("System.IO.File", ['G', 'e', 't', ..]) => Kind.Test,
        ("System.IO.File", ['A', 'p', 'p', ..]) => Kind.Append,
        ("System.IO.File", _) or ("System.IO.StreamWriter", ".ctor") => Kind.Write,
        ("System.IO.FileInfo" or "System.IO.FileStream" or "System.IO.StreamReader", ".ctor")
            when method.GetParameters()[0].ParameterType == typeof(string) => Kind.Read,
        ("System.IO.Compression.ZipFile", _) => Kind.Read,
        ("System.Xml.Linq.XDocument" or "System.Xml.Linq.XElement" or "System.Xml.XmlDocument", "Load")
            or ("System.Xml.XmlReader", "Create")
            when method.GetParameters() is [{ Name: "uri" or "filename" or "inputUri" }, ..] => Kind.Read,
        _ => Kind.None,
    };

    // The compiler's own handler around an asynchronous body passes the exception on.
    private static bool CatchesAbsence(MethodBase method) =>
        (method.GetMethodBody()?.ExceptionHandlingClauses ?? []).Count(clause =>
            clause.Flags == ExceptionHandlingClauseOptions.Filter
            || (clause.Flags == ExceptionHandlingClauseOptions.Clause
                && (clause.CatchType!.IsAssignableFrom(typeof(FileNotFoundException))
                    || clause.CatchType == typeof(DirectoryNotFoundException))))
        > (method.DeclaringType!.IsAssignableTo(typeof(IAsyncStateMachine)) ? 1 : 0);

    // The arguments of a call if they are all literals, which precede it directly; otherwise none.
    private static string[] LiteralsOf(CodeNode node, int index)
    {
        int count = ((MethodBase)node.Instructions[index].Operand).GetParameters()
            .Count(parameter => parameter.ParameterType == typeof(string));
        string[] texts = [.. node.Instructions.Take(index).TakeLast(count).Select(one => one.Operand).OfType<string>()];
        return texts.Length == count && node.Instructions[index].Code != System.Reflection.Emit.OpCodes.Ldftn
            ? texts : [];
    }

    private static bool MayFindFile(Kind kind, string[] literals) => literals switch
    {
        [] => true,
        [['/', ..] path, ..] when !Authoring.OutsidePaths.MayBeData(path) => false,
        [var folder, var pattern] when kind == Kind.List => Directory.Exists(folder)
            && Directory.EnumerateFileSystemEntries(folder, "*", new EnumerationOptions()).Any(entry =>
                Directory.Exists(entry) || FileSystemName.MatchesSimpleExpression(pattern, Path.GetFileName(entry))),
        _ => Path.Exists(literals[0]),
    };

    // It reads the code backwards, into the callers, until something gives a path or has consumed one.
    private bool IsSent(CodeNode node, int index, HashSet<CodeNode> seen)
    {
        Kind before = node.Instructions.Take(index).Select(one => one.Operand).OfType<MethodBase>().Select(KindOf)
            .LastOrDefault(kind => kind is not (Kind.None or Kind.List));
        if (before != Kind.None || !seen.Add(node))
        {
            return before is Kind.Source or Kind.None;
        }

        MemberInfo method = node.Member!;
        bool isMachine = method.DeclaringType!.IsAssignableTo(typeof(IAsyncStateMachine))
            || method.DeclaringType.Name.Contains(">d", StringComparison.Ordinal);
        (CodeNode Node, int Index)[] calls =
        [
            .. from caller in _methods
               from one in caller.Instructions.Index()
               where one.Item.Operand is MemberInfo { DeclaringType: { IsArray: false } type } used
                   && (isMachine ? type.HasSameMetadataDefinitionAs(method.DeclaringType)
                       && caller.Member!.DeclaringType != method.DeclaringType
                       : used.HasSameMetadataDefinitionAs(method))
               select (caller, one.Index),
        ];
        return calls.Length > 0 && Array.TrueForAll(calls, call => IsSent(call.Node, call.Index, seen));
    }
}
