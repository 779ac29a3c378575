using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Types of .NET that are sent as a struct with their public state. Each struct has a constructor that takes the value.
/// </summary>
internal static partial class StandIns
{
    private static readonly ConcurrentDictionary<Type, ConstructorInvoker> s_constructors = [];

    /// <summary>The public state of a value.</summary>
    internal interface IStandIn
    {
        /// <summary>Makes the value again.</summary>
        object Restore();
    }

    /// <summary>The stand-in for a type of .NET; null if it has none.</summary>
    internal static Type? For(Type type) => !type.IsPublic || type.ContainsGenericParameters ? null : type.Name switch
    {
        "IGrouping`2" => typeof(Group<,>).MakeGenericType(type.GenericTypeArguments),
        "ILookup`2" => typeof(Groups<,>).MakeGenericType(type.GenericTypeArguments),
        "ValueTask`1" => typeof(Awaited<>).MakeGenericType(type.GenericTypeArguments),
        nameof(ValueTask) => typeof(Awaited),
        nameof(StringComparer) => typeof(TextOrder),
        nameof(StringBuilder) => typeof(Builder),
        nameof(Regex) => typeof(Expression),
        nameof(BigInteger) => typeof(Integer),
        nameof(Complex) => typeof(Number),
        "Complex`1" => typeof(Number<>).MakeGenericType(type.GenericTypeArguments),
        nameof(BFloat16) => typeof(Encoded<BFloat16, ushort>),
        nameof(Decimal32) => typeof(Encoded<Decimal32, uint>),
        nameof(Decimal64) => typeof(Encoded<Decimal64, ulong>),
        nameof(Decimal128) => typeof(WideDecimal),
        nameof(Index) => typeof(Position),
        nameof(Range) => typeof(Interval),
        "ArraySegment`1" => typeof(Segment<>).MakeGenericType(type.GenericTypeArguments),
        nameof(BitArray) => typeof(Bits),
        nameof(TimeZoneInfo) => typeof(Zone),
        nameof(DBNull) => typeof(NoValue),
        nameof(Lock) => typeof(FreeLock),
        _ => null,
    };

    internal static object Create(Type standIn, object value) =>
        s_constructors.GetOrAdd(standIn, static one => ConstructorInvoker.Create(one.GetConstructors()[0]))
            .Invoke(value);

    private readonly struct Group<TKey, TItem>(IGrouping<TKey, TItem> group) : IStandIn
    {
        internal TKey Key { get; } = group.Key;

        internal List<TItem> Items { get; } = [.. group];

        // The key is not hashed, because it may have had another comparer.
        public object Restore()
        {
            TKey key = Key;
            return Items.GroupBy(_ => key, EqualityComparer<TKey>.Create((_, _) => true, _ => 0)).Single();
        }
    }

    private readonly struct Groups<TKey, TItem>(ILookup<TKey, TItem> lookup) : IStandIn
    {
        internal IEqualityComparer<TKey>? Comparer { get; } = ComparerOf(lookup);

        internal List<IGrouping<TKey, TItem>> All { get; } = [.. lookup];

        public object Restore() => All.SelectMany(group => group, (group, item) => (group.Key, Item: item))
            .ToLookup(one => one.Key, one => one.Item, Comparer);

        // No public member has it.
        private static IEqualityComparer<TKey>? ComparerOf(ILookup<TKey, TItem> lookup) =>
            lookup is Lookup<TKey, TItem> && typeof(Lookup<TKey, TItem>)
                .GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Select(one => one.GetValue(lookup))
                .OfType<IEqualityComparer<TKey>>().Single() is var comparer
            && comparer != EqualityComparer<TKey>.Default ? comparer : null;
    }

#pragma warning disable VSTHRD002 // The process of a function has nothing else to do.
    private readonly struct Awaited<T>(ValueTask<T> task) : IStandIn
    {
        internal T Result { get; } = task.AsTask().GetAwaiter().GetResult();

        public object Restore() => new ValueTask<T>(Result);
    }

    private readonly struct Awaited : IStandIn
    {
        public Awaited(ValueTask task) => task.AsTask().GetAwaiter().GetResult();

        public object Restore() => ValueTask.CompletedTask;
    }
#pragma warning restore VSTHRD002

    private readonly struct TextOrder(StringComparer comparer) : IStandIn
    {
        internal CompareOptions Options { get; } =
            StringComparer.IsWellKnownOrdinalComparer(comparer, out bool ignoresCase)
                ? ignoresCase ? CompareOptions.OrdinalIgnoreCase : CompareOptions.Ordinal
            : StringComparer.IsWellKnownCultureAwareComparer(comparer, out CompareInfo? rules, out CompareOptions how)
                && rules.Name.Length == 0 ? how
            : throw new UnsendableException(
                "a StringComparer has the rules of a language, which functions lack", "use StringComparer.Ordinal");

        public object Restore() => Options switch
        {
            CompareOptions.Ordinal => StringComparer.Ordinal,
            CompareOptions.OrdinalIgnoreCase => StringComparer.OrdinalIgnoreCase,
            CompareOptions.None => StringComparer.InvariantCulture,
            CompareOptions.IgnoreCase => StringComparer.InvariantCultureIgnoreCase,
            _ => StringComparer.Create(CultureInfo.InvariantCulture, Options),
        };
    }

    private readonly struct Builder(StringBuilder builder) : IStandIn
    {
        internal string Text { get; } = builder.ToString();

        public object Restore() => new StringBuilder(Text);
    }

    private readonly struct Expression(Regex regex) : IStandIn
    {
        internal string Pattern { get; } = regex.ToString();

        internal RegexOptions Options { get; } = regex.Options;

        internal TimeSpan Timeout { get; } = regex.MatchTimeout;

        public object Restore() => new Regex(Pattern, Options, Timeout);
    }

    private readonly struct Bits(BitArray bits) : IStandIn
    {
        internal bool[] Values { get; } = [.. bits.Cast<bool>()];

        public object Restore() => new BitArray(Values);
    }

    // Stored values have the fields that the type had in .NET 10: a small number alone, or a sign and 32-bit digits.
    private readonly struct Integer : IStandIn
    {
        private readonly int _sign;
        private readonly uint[]? _bits;

        public Integer(BigInteger number)
        {
            BigInteger magnitude = BigInteger.Abs(number);
            if (magnitude <= int.MaxValue)
            {
                _sign = (int)number;
                return;
            }

            (_sign, _bits) = (number.Sign, new uint[(magnitude.GetByteCount(isUnsigned: true) + 3) / sizeof(uint)]);
            magnitude.TryWriteBytes(MemoryMarshal.AsBytes(_bits.AsSpan()), out _, isUnsigned: true);
        }

        public object Restore() =>
            _bits is null ? _sign : _sign * new BigInteger(MemoryMarshal.AsBytes(_bits.AsSpan()), isUnsigned: true);
    }

    // Conversions give a local or a universal time only for these two objects.
    private readonly struct Zone(TimeZoneInfo zone) : IStandIn
    {
        internal string Rules { get; } = ReferenceEquals(zone, TimeZoneInfo.Utc) ? "" : zone.ToSerializedString();

        internal bool IsLocal { get; } = ReferenceEquals(zone, TimeZoneInfo.Local);

        public object Restore() => Rules.Length == 0 ? TimeZoneInfo.Utc
            : TimeZoneInfo.FromSerializedString(Rules) is var sent && IsLocal && sent.HasSameRules(TimeZoneInfo.Local)
                ? TimeZoneInfo.Local : sent;
    }

    private readonly struct NoValue : IStandIn
    {
        public NoValue(DBNull original) => ArgumentNullException.ThrowIfNull(original);

        public object Restore() => DBNull.Value;
    }

#pragma warning disable CS9216 // It is stored in a field of its own type.
    private readonly struct FreeLock : IStandIn
    {
        public FreeLock(Lock original) => ArgumentNullException.ThrowIfNull(original);

        public object Restore() => new Lock();
    }
#pragma warning restore CS9216
}
