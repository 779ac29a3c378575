using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Spot = Swarm.Sdk.Functions.Values.AliasLinker.Spot;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Reads one value that a <see cref="GraphWriter"/> has written. Each method returns the part that starts at the
/// current token, or a <see cref="Later"/> for it.
/// </summary>
internal sealed class GraphReader(ValueReader values)
{
    private readonly List<object?> _objects = values.Aliases.Objects;
    private readonly List<Later> _later = [];
    private (List<Shape> Shapes, List<object?> Values)? _rows;
    private List<Action>? _captures = [];
    private int _references;
    private bool _hasSkipped;

    internal object? Read(ref JsonCursor json, Type type, JsonElement aliases)
    {
        json.Next(Shape.Of(type));
        object? value = Read(ref json, Shape.Of(type), AliasLinker.Plan(aliases));

        // A set may hash any field of its items, so all else is made first.
        _later.ForEach(one => one.TryMake(mayCompare: false));
        _later.ForEach(one => one.TryMake(mayCompare: true));
        values.Aliases.Add(value = Later.ValueOf(value), type);
        Interlocked.Exchange(ref _captures, null)!.ForEach(tell => tell());
        return value;
    }

    private static Future<T> FutureOf<T>(JsonElement source, ValueReader values) =>
        new(new Lazy<T>(() => (T)Source.ReadCaptured(null, source, typeof(T), values)!));

    private static int[] ReadLengths(ref JsonCursor json, Shape shape)
    {
        json.Next(isWhole: true);
        int[] lengths = [.. JsonElement.ParseValue(ref json.Reader).EnumerateArray().Select(one => one.GetInt32())];
        return lengths.Length == shape.Type.GetArrayRank() ? lengths
            : throw new InvalidDataException($"a value has another rank than {shape.Type.Name}");
    }

    private object? Read(ref JsonCursor json, Shape declared, Spot? spot)
    {
        object? part = ReadPart(ref json, declared, spot);
        return spot is null ? part : spot.Value = spot.First switch
        {
            null => part,
            { Elsewhere: { } path } => Find(path),
            var first => first.Value,
        };
    }

    private object? ReadPart(ref JsonCursor json, Shape declared, Spot? spot)
    {
        if (json.Token == JsonTokenType.Null && (!declared.Type.IsValueType || declared.Kind == ShapeKind.Nullable))
        {
            return null;
        }

        declared = declared.Kind == ShapeKind.Nullable ? declared.Usual : declared;
        switch (json.Token)
        {
            case var _ when declared.IsLeaf:
                return ReadLeaf(ref json, declared);
            case var _ when declared.Kind == ShapeKind.Refused:
                throw Refusals.Of(declared, []);
            case JsonTokenType.StartArray when declared.NeedsBrackets:
                json.Next();
                object? tagged = ReadTagged(ref json, declared, spot);
                json.Next();
                json.Require(JsonTokenType.EndArray);
                return tagged;
            case JsonTokenType.StartObject when declared.Kind == ShapeKind.Object || !declared.NeedsBrackets:
                return ReadTagged(ref json, declared, spot);
            case var _ when declared.Type == typeof(object):
                return Scalar.ReadUntyped(ref json.Reader);
            case var _ when declared.Kind == ShapeKind.Object:
                throw new InvalidDataException($"a value has {json.Token} in place of a {declared.Type.Name}");
            default:
                Draft draft = Begin(declared, declared.Usual);
                bool isFile = declared.Kind == ShapeKind.File;
                return End(draft, isFile ? ReadLeaf(ref json, declared) : ReadItems(ref json, draft, spot));
        }
    }

    private object? ReadLeaf(ref JsonCursor json, Shape shape) => shape.Kind switch
    {
        ShapeKind.Scalar => shape.Scalar!.Read(ref json),
        ShapeKind.File => FileConverter.Read(json.Reader.GetString()!, shape.Type, values),
        _ when values.ReadFunction is null => throw new InvalidDataException("a result holds a future or a function"),
        ShapeKind.Function => values.ReadFunction(JsonElement.ParseValue(ref json.Reader), shape.Type, ForCaptures()),
        _ => typeof(GraphReader).GetMethod(nameof(FutureOf), BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(shape.Type.GenericTypeArguments)
            .Invoke(null, [JsonElement.ParseValue(ref json.Reader), values]),
    };

    // A function may capture the object that holds it, which is complete only with this value.
    private ValueReader ForCaptures() => values.OnCapture is not { } tell ? values : values with
    {
        OnCapture = (name, value, type) =>
        {
            if (_captures is { } waiting)
            {
                waiting.Add(() => tell(name, value, type));
            }
            else
            {
                tell(name, value, type);
            }
        },
    };

    private object? ReadTagged(ref JsonCursor json, Shape declared, Spot? spot)
    {
        json.Require(JsonTokenType.StartObject);
        json.Next();
        object? part;
        if (json.IsAt("$ref"u8) || json.IsAt("$row"u8) || json.IsAt("$rows"u8))
        {
            _references++;
            part = json.IsAt("$ref"u8) ? Follow(json.NextString())
                : json.IsAt("$row"u8) ? ExpectRow(ref json, declared) : ReadRows(ref json, declared);
            json.Next();
        }
        else
        {
            Shape shape = TakeString(ref json, "$type"u8) is { } name ? TypeNames.Find(name, declared.Type).Usual
                : declared.Usual;
            string? constant = TakeString(ref json, "$static"u8);
            (Draft draft, int waiting) = (Begin(declared, shape), _later.Count);
            part = shape.Kind is ShapeKind.Object or ShapeKind.Collection
                ? ReadMembers(ref json, draft, spot) : ReadBoxed(ref json, shape);
            part = End(draft, constant is null ? part : Match(shape, constant, part, _later.Count == waiting));
        }

        json.Require(JsonTokenType.EndObject);
        return part;
    }

    private static string? TakeString(ref JsonCursor json, ReadOnlySpan<byte> name)
    {
        if (!json.IsAt(name))
        {
            return null;
        }

        string text = json.NextString();
        json.Next();
        return text;
    }

    private object? ReadBoxed(ref JsonCursor json, Shape shape)
    {
        json.Require(JsonTokenType.PropertyName);
        json.Next(shape);
        object? leaf = ReadLeaf(ref json, shape);
        json.Next();
        return leaf;
    }

    private object? ReadMembers(ref JsonCursor json, Draft draft, Spot? spot)
    {
        (Shape shape, List<(Field Field, Later Value)>? open) = (draft.Shape, null);
        for (int position = 0; json.Token == JsonTokenType.PropertyName; json.Next(), position++)
        {
            if (FieldAt(ref json, shape.Fields, position) is not { } field)
            {
                if (ReadOther(ref json, ref draft, spot) is { } collection)
                {
                    draft.Items = collection;
                }

                continue;
            }

            json.Next(field.Shape);
            object? part = Read(ref json, field.Shape, spot?.At(position));
            if (part is Later later)
            {
                (open ??= []).Add((field, later));
            }
            else
            {
                field.Set(draft.Blank, part);
            }
        }

        if (shape.Recipe is not null && draft.Items is null)
        {
            throw new InvalidDataException($"a value has a {shape.Type.Name} without its items");
        }

        bool compares = shape.HasStandIn && _references > draft.References;
        return shape.Kind == ShapeKind.Collection ? draft.Items
            : open is null && !compares ? shape.Restore(draft.Blank!) : SetLater(draft, open ?? [], compares);
    }

    private static Field? FieldAt(ref JsonCursor json, Field[] fields, int position)
    {
        for (int i = 0; i < fields.Length; i++)
        {
            if (fields[(position + i) % fields.Length] is var field && json.IsAt(field.Utf8Name))
            {
                return field;
            }
        }

        return null;
    }

    // Returns the collection if the member has its items.
    private object? ReadOther(ref JsonCursor json, ref Draft draft, Spot? spot)
    {
        switch (json.Reader.GetString(), draft.Shape.Type.IsArray, draft.Shape.Recipe)
        {
            case ("$comparer", _, { Comparer: { } comparer }):
                json.Next();
                draft.Comparer = Read(ref json, comparer, null);
                return null;
            case ("$items", _, not null) or ("values", true, _):
                json.Next();
                return ReadItems(ref json, draft, spot);
            case ("shape", true, _):
                draft.Lengths = ReadLengths(ref json, draft.Shape);
                return null;
            case ("npy", true, _) when NpyFile.Handles(draft.Shape.Type) && draft.Lengths is not null:
                string path = values.PathOf(json.NextString());
                return NpyFile.Read(path, draft.Shape.Type.GetElementType()!, draft.Lengths);
            case (['$', ..] name, _, _):
                throw new InvalidDataException(
                    $"this release knows no '{Printable.Of(name, 40)}' in a value; upgrade Swarm here");
            case ({ } name, _, _) when draft.Shape.IsFramework:
                throw new InvalidDataException(
                    $"this runtime's {draft.Shape.Type.Name} has no '{Printable.Of(name, 40)}'; run the step again");
            default:
                // The code has been edited since the value was stored.
                json.Next(isWhole: true);
                _hasSkipped |= json.Token is JsonTokenType.StartObject or JsonTokenType.StartArray;
                json.Reader.TrySkip();
                return null;
        }
    }

    private object ReadItems(ref JsonCursor json, Draft draft, Spot? spot)
    {
        Recipe recipe = draft.Shape.Recipe!;
        if (json.Token == JsonTokenType.Null && recipe.Type.IsValueType)
        {
            return RuntimeHelpers.GetUninitializedObject(recipe.Type);
        }

        bool hasNames = json.Token == JsonTokenType.StartObject && recipe.Key is not null;
        json.Require(hasNames ? JsonTokenType.StartObject : JsonTokenType.StartArray);
        bool isOwnBuffer = recipe.IsList && draft.Shape.Kind == ShapeKind.Collection;
        IList items = isOwnBuffer ? (IList)draft.Blank! : recipe.CreateBuffer();
        List<(int Position, Later Value)>? open = null;
        while (json.Next(recipe.Item) is not (JsonTokenType.EndArray or JsonTokenType.EndObject))
        {
            Spot? at = spot?.At(items.Count);
            object? item = hasNames ? ReadPair(ref json, recipe, at) : Read(ref json, recipe.Item, at);
            if (item is Later later)
            {
                (open ??= []).Add((items.Count, later));
                item = recipe.Item.Type.IsValueType ? RuntimeHelpers.GetUninitializedObject(recipe.Item.Type) : null;
            }

            items.Add(item);
        }

        bool compares = _references > draft.References && (recipe.ComparesObjects || draft.Comparer is not null);
        if (isOwnBuffer || recipe.Type.IsArray)
        {
            return SetLater(isOwnBuffer ? items : (IList)recipe.Build(null, null, items, draft.Lengths), open);
        }

        return open is null && !compares && draft.Comparer is not Later
            ? recipe.Build(draft.Blank, draft.Comparer, items, null) : BuildLater(draft, items, open ?? [], compares);
    }

    private object ReadPair(ref JsonCursor json, Recipe recipe, Spot? spot)
    {
        object key = recipe.Key!.ReadName(ref json.Reader);
        json.Next(recipe.Item.Fields[1].Shape);
        object? value = Read(ref json, recipe.Item.Fields[1].Shape, spot);
        return value is Later later ? PairLater(recipe, key, later) : recipe.Pair(key, value);
    }

    private object? Follow(string reference)
    {
        int index = _objects.Count - int.Parse(reference.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture);
        return _hasSkipped || index < 0 || index >= _objects.Count
            ? throw new InvalidDataException("a value refers to an object that it lacks, or its type has lost a field")
            : values.Aliases.Follow(index) is { } known and not Later ? known : Add(Later.At(_objects, index));
    }

    private Later ExpectRow(ref JsonCursor json, Shape declared)
    {
        json.Next();
        (List<Shape> shapes, List<object?> rows) = _rows is { } table && json.Reader.GetInt32() == table.Shapes.Count
            ? table : throw new InvalidDataException("a value refers to a row that it lacks");
        shapes.Add(declared);
        return Add(Later.At(rows, shapes.Count - 1));
    }

    private object? ReadRows(ref JsonCursor json, Shape declared)
    {
        (List<Shape> shapes, List<object?> rows, int start) = ([declared], [], _later.Count);
        _rows = (shapes, rows);
        json.Next();
        json.Require(JsonTokenType.StartArray);
        while (rows.Count < shapes.Count)
        {
            int before = _later.Count;
            json.Next();
            rows.Add(Read(ref json, shapes[rows.Count], null));
            _later.Reverse(before, _later.Count - before);
        }

        // The last rows are the innermost. Made first, they keep the stack flat.
        _later.Reverse(start, _later.Count - start);
        _rows = null;
        json.Next();
        json.Require(JsonTokenType.EndArray);
        return rows[0];
    }

    private Draft Begin(Shape declared, Shape shape)
    {
        object? blank = shape.Kind is not (ShapeKind.Object or ShapeKind.Collection) ? null
            : shape is { Kind: ShapeKind.Object, Type.IsAbstract: true, HasStandIn: false }
                ? throw new InvalidDataException($"a value does not name the type of its {shape.Type.Name}")
            : shape.CreateBlank();
        bool isCounted = !declared.Type.IsValueType && !shape.IsLeaf;
        if (isCounted)
        {
            _objects.Add(shape.IsCreatedFirst ? blank : null);
        }

        return new Draft(shape, blank, isCounted ? _objects.Count - 1 : -1, _references);
    }

    private object? End(Draft draft, object? part) => draft.Ordinal < 0 ? part : _objects[draft.Ordinal] = part;

    private Later Add(Later later)
    {
        _later.Add(later);
        return later;
    }

    private Later Add(IEnumerable<object?> needs, bool compares, Func<object?> make) =>
        Add(new Later(needs, compares, make));

    private void When(Later part, Action<object?> use) => Add([part], compares: false, () =>
    {
        use(Later.ValueOf(part));
        return null;
    });

    // In a call that release 0.4.0 has stored, the other value may be a function's capture further on in this one.
    private Later Find(int[] path) => Add([], compares: false, () => values.Aliases.Find(path));

    private Later PairLater(Recipe recipe, object key, Later value) =>
        Add([value], compares: false, () => recipe.Pair(key, Later.ValueOf(value)));

    private object Match(Shape shape, string constant, object? copy, bool isComplete) => isComplete
        ? shape.Constants.Match(constant, copy!)
        : Add([copy], compares: true, () => shape.Constants.Match(constant, Later.ValueOf(copy)!));

    private IList SetLater(IList items, List<(int Position, Later Value)>? open)
    {
        open?.ForEach(one => When(one.Value, item => Recipe.SetItem(items, one.Position, item)));
        return items;
    }

    private object SetLater(Draft draft, List<(Field Field, Later Value)> open, bool compares)
    {
        if (draft.Shape.IsCreatedFirst)
        {
            open.ForEach(one => When(one.Value, part => one.Field.Set(draft.Blank, part)));
            return draft.Blank!;
        }

        return Add(open.Select(one => one.Value), compares, () =>
        {
            open.ForEach(one => one.Field.Set(draft.Blank, Later.ValueOf(one.Value)));
            return draft.Shape.Restore(draft.Blank!);
        });
    }

    private object BuildLater(Draft draft, IList items, List<(int Position, Later Value)> open, bool compares)
    {
        Later built = Add(open.Select(one => one.Value).Append(draft.Comparer), compares, () =>
        {
            open.ForEach(one => items[one.Position] = Later.ValueOf(one.Value));
            return draft.Shape.Recipe!.Build(draft.Blank, Later.ValueOf(draft.Comparer), items, null);
        });
        return draft.Blank ?? built;
    }

    // An object while its members are read. References is how many had been followed before it.
    private record struct Draft(Shape Shape, object? Blank, int Ordinal, int References)
    {
        internal object? Comparer { get; set; }

        internal int[]? Lengths { get; set; }

        internal object? Items { get; set; }
    }
}
