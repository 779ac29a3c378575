using System.Reflection;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>
/// A graph of where the values of a program go. A node is a variable, a field of all objects of its class, or an
/// intermediate value. It covers the code that the program runs itself, and not the functions that it gives to steps.
/// </summary>
/// <param name="own">The program's assembly, and those of the user's class libraries.</param>
internal sealed class ValueFlow(IReadOnlySet<Assembly> own)
{
    private readonly Dictionary<object, List<IEnumerable<object>>> _edges = [];
    private readonly Dictionary<Parameter, HashSet<object>> _reached = [];
    private readonly Dictionary<Token, MethodBase> _included = [];
    private readonly Dictionary<object, Func<MethodBase, MethodBase?>> _callees = [];
    private readonly HashSet<(object Callee, IndirectCall Call)> _connected = [];
    private readonly Queue<MethodBase> _unread = [];

    /// <summary>The node of all that shapes steps.</summary>
    internal static object Steps { get; } = new();

    /// <summary>The source of the values that may be a seed or a generator, or else null.</summary>
    internal static object Optional { get; } = new();

    /// <summary>The source of the arguments that are null.</summary>
    internal static object Null { get; } = new();

    /// <summary>The values that a replay would not repeat, each random one with the conditions around it.</summary>
    internal Dictionary<Hazard, IEnumerable<object>> Sources { get; } = [];

    /// <summary>The methods that the program runs itself.</summary>
    internal IEnumerable<MethodBase> Methods => _included.Values;

    /// <summary>The code of a method. That of an async method or an iterator is in a class of its own.</summary>
    internal static IEnumerable<MethodBase> BodiesOf(MethodBase method) =>
        method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType
            .GetMethod(nameof(IAsyncStateMachine.MoveNext), Closures.OwnMembers) is { } body
            ? [method, body] : [method];

    /// <summary>The hazards that reach a step.</summary>
    /// <param name="roots">Methods that the program runs itself. Those that they call are added.</param>
    internal IEnumerable<Hazard> FindHazards(IEnumerable<MethodBase> roots)
    {
        roots.ToList().ForEach(Include);
        do
        {
            while (_unread.TryDequeue(out MethodBase? method))
            {
                foreach (MethodBase body in BodiesOf(method))
                {
                    new MethodFlow(this, new(method), body).Read();
                }
            }
        }
        while (ConnectCalls());

        return Sources.Keys.Where(source => ReachOf(source).Contains(Steps) && !IsUnusedFallback(Sources[source]));
    }

    internal bool IsOwn(MemberInfo member) => own.Contains(member.Module.Assembly);

    /// <summary>Adds a method that the program runs itself.</summary>
    internal void Include(MethodBase method)
    {
        if (!_included.ContainsKey(new(method)))
        {
            _unread.Enqueue(_included[new(method)] = method.Module.ResolveMethod(method.MetadataToken)!);
        }
    }

    /// <summary>Adds a delegate or an object, which runs at each <see cref="IndirectCall"/> that it gets to.</summary>
    /// <param name="node">Its node.</param>
    /// <param name="methodFor">What it runs in place of a called method; null if it cannot be called so.</param>
    internal void AddCallee(object node, Func<MethodBase, MethodBase?> methodFor) => _callees[node] = methodFor;

    /// <summary>Adds edges. They are enumerated only if a hazard gets there, once all methods are read.</summary>
    internal void Add(object from, params IEnumerable<object> to)
    {
        _edges.TryAdd(from, []);
        _edges[from].Add(to);
    }

    /// <summary>Whether the result of a method, or a change of an argument, depends on one of its parameters.</summary>
    internal bool Reaches(Parameter parameter, object goal)
    {
        // A recursive call finds the first answer.
        if (_reached.TryAdd(parameter, []))
        {
            _reached[parameter] = [.. ReachOf(parameter).Where(node => node is Result or Changed)];
        }

        return _reached[parameter].Contains(goal);
    }

    // As in seed is null ? new Random() : new Random(seed.Value), where no caller leaves out the seed.
    private bool IsUnusedFallback(IEnumerable<object> conditions) =>
        conditions.Any(one => ReachOf(Optional).Contains(one) && !ReachOf(Null).Contains(one));

    // Returns whether there are new edges.
    private bool ConnectCalls()
    {
        List<(IndirectCall Call, MethodBase? Method)> found =
        [
            .. from callee in _callees
               from call in ReachOf(callee.Key).OfType<IndirectCall>()
               where _connected.Add((callee.Key, call))
               select (call, callee.Value(call.Called)),
        ];
        found.RemoveAll(one => one.Method is null);
        found.ForEach(one => one.Call.Enter(one.Method!));
        _reached.Clear();
        return found.Count > 0;
    }

    // A value that one caller has passed in does not return to the others, unless a field has kept it.
    private IEnumerable<object> ReachOf(object from)
    {
        HashSet<(object, bool)> seen = [];
        Stack<(object Node, bool IsPassed)> open = new([(from, false)]);
        while (open.TryPop(out (object Node, bool IsPassed) one))
        {
            bool isPassed = one.Node is Parameter || (one.IsPassed && one.Node is not Field);
            yield return one.Node;
            if (seen.Add((one.Node, isPassed)) && !(isPassed && one.Node is Result or Changed))
            {
                foreach (object next in _edges.GetValueOrDefault(one.Node, []).SelectMany(edges => edges))
                {
                    open.Push((next, isPassed));
                }
            }
        }
    }

    /// <summary>A member as it was written, whatever its type arguments are.</summary>
    internal readonly record struct Token(Module Module, int Value)
    {
        internal Token(MemberInfo member)
            : this(member.Module, member.MetadataToken)
        {
        }
    }

    /// <summary>A call of a delegate or a virtual method.</summary>
    /// <param name="Called">The method that the code names.</param>
    /// <param name="Enter">Adds the edges for a method that it may run.</param>
    internal sealed record IndirectCall(MethodBase Called, Action<MethodBase> Enter);

    /// <summary>A parameter of a method. The object of an instance method is the first.</summary>
    internal sealed record Parameter(Token Method, int Index)
    {
        /// <summary>Whether the method is called at all.</summary>
        internal static Parameter CallOf(Token method) => new(method, -1);
    }

    internal sealed record Result(Token Method);

    /// <summary>What a method puts into the collection that it gets as a parameter.</summary>
    internal sealed record Changed(Parameter Parameter);

    /// <summary>A delegate, which carries the variables that it has captured.</summary>
    internal sealed record Lambda(MethodBase Method);

    /// <summary>A field of the program's classes by its token, or an item of a tuple by its type and name.</summary>
    internal sealed record Field(object Name);
}
